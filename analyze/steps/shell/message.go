package shell

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// Say passes a message for people to a command, such as echo. A long message is one word for each sentence.
func Say(program, message string) Code {
	if len(program+" "+Quote(message)) <= Width {
		return SayWords(program, Quote(message))
	}
	return SayWords(program, lists.Map(strings.SplitAfter(message, ". "), func(s string) string { return Quote(strings.TrimSpace(s)) })...)
}

// SayWords is Say for a message that is quoted already, because it has variables.
func SayWords(program string, words ...string) Code {
	return Cmd(program + " " + words[0]).With(words[1:]...).SilentAs(Cmd(program))
}

// Fail prints a message, and fails.
func Fail(message string) Code { return Seq(Say("echo", message), Cmd("false")) }

// SilentAs states what the code is without its messages.
func (c Code) SilentAs(other Code) Code {
	c.silent = cmp.Or(other.silent, other.text)
	return c
}

// Silent returns Line without the messages. It identifies what the code does, and is not for running.
func (c Code) Silent() string { return cmp.Or(c.silent, c.text).line }
