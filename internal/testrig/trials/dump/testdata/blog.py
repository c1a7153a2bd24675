"""A blog on Django. Usage: blog.py SOCKET DATABASE create|serve|MISTAKE

serve prints one JSON line for each acknowledged write and each error, until its input ends.
"""
import json
import random
import select
import sys
import time

import django
from django.conf import settings

socket, database, task = sys.argv[1:]
settings.configure(USE_TZ=True, DATABASES={"default": {"ENGINE": "django.db.backends.mysql", "NAME": database, "USER": "root", "HOST": socket}})
django.setup()

from django.db import DatabaseError, connection, models, transaction  # noqa: E402
from django.db.models import F  # noqa: E402


class Account(models.Model):
    name = models.CharField(max_length=40, unique=True)
    plan = models.CharField(max_length=40)
    balance = models.IntegerField()
    posts_count = models.IntegerField(default=0)

    class Meta:
        app_label, db_table = "blog", "accounts"


class Post(models.Model):
    account = models.ForeignKey(Account, on_delete=models.CASCADE)
    title = models.CharField(max_length=40)
    state = models.CharField(max_length=40, default="public")
    views = models.IntegerField(default=0)

    class Meta:
        app_label, db_table = "blog", "posts"


class Comment(models.Model):
    post = models.ForeignKey(Post, on_delete=models.CASCADE)
    body = models.TextField()

    class Meta:
        app_label, db_table = "blog", "comments"


def create():
    with connection.schema_editor() as editor:
        for model in Account, Post, Comment:
            editor.create_model(model)
    Account.objects.bulk_create(Account(id=i, name=f"user{i}", plan="basic", balance=100 + i, posts_count=3) for i in range(1, 201))
    Post.objects.bulk_create(Post(id=i, account_id=1 + i % 200, title=f"post{i}", views=i) for i in range(1, 601))
    Comment.objects.bulk_create(Comment(id=i, post_id=1 + i % 600, body=f"comment{i}") for i in range(1, 2001))


def any_of(model, most):
    return model.objects.filter(id__gte=random.randint(1, most)).order_by("id").first()


def write(text):
    """Makes one write, and returns its effects."""
    account, post, comment = any_of(Account, 200), any_of(Post, 600), any_of(Comment, 2000)
    kind = random.randrange(8)
    if kind == 0:
        new = Account.objects.create(name=text, plan="basic", balance=5)
        return [["insert", "accounts", new.id, {"name": text, "plan": "basic", "balance": 5, "posts_count": 0}]]
    if kind == 1 and account:
        new = Post.objects.create(account=account, title=text)
        Account.objects.filter(id=account.id).update(posts_count=F("posts_count") + 1)
        return [["insert", "posts", new.id, {"account_id": account.id, "title": text, "state": "public", "views": 0}],
                ["add", "accounts", account.id, {"posts_count": 1}]]
    if kind in (2, 3) and post:
        new = Comment.objects.create(post=post, body=text)
        return [["insert", "comments", new.id, {"post_id": post.id, "body": text}]]
    if kind == 4 and post and Post.objects.filter(id=post.id).update(title=text):
        return [["set", "posts", post.id, {"title": text}]]
    if kind == 5 and post and Post.objects.filter(id=post.id).update(views=F("views") + 1):
        return [["add", "posts", post.id, {"views": 1}]]
    if kind == 6 and account and Account.objects.filter(id=account.id).update(balance=F("balance") + 7):
        return [["add", "accounts", account.id, {"balance": 7}]]
    if kind == 7 and comment and Comment.objects.filter(id=comment.id).delete()[0]:
        return [["delete", "comments", comment.id, {}]]
    return []


def serve():
    number = 0
    while not select.select([sys.stdin], [], [], 0.04)[0]:
        number += 1
        try:
            with transaction.atomic():
                line = {"effects": write(f"later{number}")}
        except DatabaseError as error:
            line = {"error": str(error)}
        print(json.dumps(line), flush=True)


@transaction.atomic
def delete_accounts():
    """Django follows a cascade itself, but only between the models of installed applications."""
    Comment.objects.filter(post__account_id__lte=30).delete()
    Post.objects.filter(account_id__lte=30).delete()
    Account.objects.filter(id__lte=30).delete()


def archive_posts():
    for post in Post.objects.filter(id__lte=60):
        post.state = "archived"
        post.save(update_fields=["state"])
        time.sleep(0.02)


def purge_comments():
    for first in range(1, 1000, 200):
        Comment.objects.filter(id__range=(first, first + 199)).delete()
        time.sleep(0.2)


{
    "create": create,
    "serve": serve,
    "zero_balances": lambda: Account.objects.update(balance=0),
    "wrong_plans": lambda: Account.objects.filter(id__lte=150).update(plan="premium"),
    "scale_views": lambda: Post.objects.update(views=F("views") * 100),
    "delete_comments": lambda: Comment.objects.all().delete(),
    "delete_accounts": delete_accounts,
    "truncate_comments": lambda: connection.cursor().execute("TRUNCATE comments"),
    "import_twice": lambda: Post.objects.bulk_create(Post(account_id=1 + i, title=f"import{i}") for i in range(150)),
    "archive_posts": archive_posts,
    "purge_comments": purge_comments,
}[task]()
