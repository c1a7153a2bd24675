package shell

import (
	"cmp"
	"fmt"
	"strings"
	"unique"
)

// A Func is a shell function. Code that stands alone has its body, and typed steps call it by its name.
type Func struct {
	Name string

	// Body gets words of the shell: the arguments themselves, or "$1", "$2" and so on. All that it knows from an analysis
	// must be among them, because an operator's shell may still have the function of an earlier plan.
	Body func(args ...string) Code
}

// Call returns the code of the function for some words of the shell.
func (f Func) Call(args ...string) Code { return f.Body(args...).CalledAs(f, args...) }

// CalledAs lets typed steps replace the code with the call of a function that has the same effect.
func (c Code) CalledAs(f Func, args ...string) Code {
	parameters := make([]string, len(args))
	for i := range args {
		parameters[i] = fmt.Sprintf(`"$%d"`, i+1)
	}
	body := f.Body(parameters...)

	c.named = Filled(append([]string{f.Name}, args...)...).text
	c.functions = body.functions.with(Define(f.Name, body.Named()))
	return c
}

// Named returns the code with the calls of its Functions.
func (c Code) Named() Code { return Code{text: cmp.Or(c.named, c.text)} }

// Inline returns the code without the option of such calls.
func (c Code) Inline() Code { return Code{text: c.text, silent: c.silent} }

// Functions returns what Named calls.
func (c Code) Functions() []Definition { return c.functions.all() }

// A Definition is the code that defines a function. It runs nothing.
type Definition struct{ Name, Code string }

// Define returns the definition of a function.
func Define(name string, body Code) Definition {
	short := name + "() { " + body.Line() + "; }"
	if len(short) <= filledWidth || strings.Contains(short, "\n") { // see Block
		return Definition{name, short}
	}
	return Definition{name, name + "() {" + indented(body.text) + "\n}"}
}

// definitions is a list that can be compared with ==, as Code has to be.
type definitions struct{ last unique.Handle[link] }

type link struct {
	earlier    definitions
	definition Definition
}

func (d definitions) with(more ...Definition) definitions {
	for _, definition := range more {
		d.last = unique.Make(link{d, definition})
	}
	return d
}

func (d definitions) all() []Definition {
	if d == (definitions{}) {
		return nil
	}
	last := d.last.Value()
	return append(last.earlier.all(), last.definition)
}
