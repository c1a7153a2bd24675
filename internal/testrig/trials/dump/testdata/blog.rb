# The blog of blog.py on ActiveRecord, with timestamps, a counter cache, and cascades in the database.
require "active_record"
require "json"

socket, database, task = ARGV
ActiveRecord::Base.establish_connection(adapter: "mysql2", socket: socket, database: database, username: "root")
ActiveRecord::Migration.verbose = false

class Account < ActiveRecord::Base; end
class Comment < ActiveRecord::Base; end
class Post < ActiveRecord::Base
  belongs_to :account, counter_cache: true
end

def create
  db = ActiveRecord::Base.connection
  db.create_table(:accounts) do |t|
    t.string :name, index: { unique: true }
    t.string :plan
    t.integer :balance
    t.integer :posts_count, default: 0
    t.timestamps null: true
  end
  db.create_table(:posts) do |t|
    t.references :account, foreign_key: { on_delete: :cascade }
    t.string :title
    t.string :state, default: "public"
    t.integer :views, default: 0
    t.timestamps null: true
  end
  db.create_table(:comments) do |t|
    t.references :post, foreign_key: { on_delete: :cascade }
    t.text :body
    t.timestamps null: true
  end
  Account.insert_all!((1..200).map { |i| { id: i, name: "user#{i}", plan: "basic", balance: 100 + i, posts_count: 3 } })
  Post.insert_all!((1..600).map { |i| { id: i, account_id: 1 + i % 200, title: "post#{i}", views: i } })
  Comment.insert_all!((1..2000).map { |i| { id: i, post_id: 1 + i % 600, body: "comment#{i}" } })
end

def any_of(model, most) = model.where(id: rand(1..most)..).order(:id).first

# Makes one write, and returns its effects.
def write(text)
  account, post, comment = any_of(Account, 200), any_of(Post, 600), any_of(Comment, 2000)
  kind = rand(8)
  if kind == 0
    [["insert", "accounts", Account.create!(name: text, plan: "basic", balance: 5).id, { name: text, plan: "basic", balance: 5, posts_count: 0 }]]
  elsif kind == 1 && account
    [["insert", "posts", Post.create!(account: account, title: text).id, { account_id: account.id, title: text, state: "public", views: 0 }],
     ["add", "accounts", account.id, { posts_count: 1 }]]
  elsif kind.between?(2, 3) && post
    [["insert", "comments", Comment.create!(post_id: post.id, body: text).id, { post_id: post.id, body: text }]]
  elsif kind == 4 && post && Post.where(id: post.id).update_all(title: text, updated_at: Time.now) > 0
    [["set", "posts", post.id, { title: text }]]
  elsif kind == 5 && post && Post.update_counters(post.id, views: 1) > 0
    [["add", "posts", post.id, { views: 1 }]]
  elsif kind == 6 && account && Account.update_counters(account.id, balance: 7) > 0
    [["add", "accounts", account.id, { balance: 7 }]]
  elsif kind == 7 && comment && Comment.delete(comment.id) > 0
    [["delete", "comments", comment.id, {}]]
  else
    []
  end
end

def serve
  $stdout.sync = true
  (1..).each do |number|
    break if IO.select([$stdin], nil, nil, 0.04)
    puts({ effects: ActiveRecord::Base.transaction { write("later#{number}") } }.to_json)
  rescue ActiveRecord::ActiveRecordError, Mysql2::Error => e
    puts({ error: e.message }.to_json)
  end
end

case task
when "create" then create
when "serve" then serve
when "zero_balances" then Account.update_all(balance: 0)
when "wrong_plans" then Account.where(id: ..150).update_all(plan: "premium")
when "scale_views" then Post.update_all("views = views * 100")
when "delete_comments" then Comment.delete_all
when "delete_accounts" then Account.where(id: ..30).delete_all
when "truncate_comments" then ActiveRecord::Base.connection.truncate("comments")
when "import_twice" then Post.insert_all!((0...150).map { |i| { account_id: 1 + i, title: "import#{i}" } })
when "archive_posts" then Post.where(id: ..60).each { |post| post.update!(state: "archived"); sleep 0.02 }
when "purge_comments" then 1.step(999, 200) { |first| Comment.where(id: first..first + 199).delete_all; sleep 0.2 }
else abort "no task #{task}"
end
