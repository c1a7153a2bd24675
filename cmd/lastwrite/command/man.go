package command

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

func newMan(env invocation.Env) *cobra.Command {
	dir := ""
	cmd := &cobra.Command{
		Use:   "man",
		Short: "Print the manual page, or write all pages into a directory",
		Long: `man prints the manual page in man(7) format. With --dir it writes one page for
the program and one for each command into a directory, which it creates if
necessary. Existing pages are not overwritten.`,
		Example: `  lastwrite man | man -l -
  lastwrite man --dir ~/.local/share/man/man1`,
		Args: invocation.Exactly(0, "no argument"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dir == "" {
				page, err := manPage(cmd.Root())
				if err == nil {
					_, err = env.Stdout.Write(page)
				}
				return err
			}
			if err := os.MkdirAll(dir, 0o777); err != nil {
				return invocation.Usage("--dir %s: %w\npass a directory, or a path that does not exist", dir, err)
			}
			return writePages(cmd.Root(), dir)
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "", "write the pages of all commands into this `DIR`")
	return cmd
}

// writePages writes the pages of cmd and of all commands below it.
func writePages(cmd *cobra.Command, dir string) error {
	page, err := manPage(cmd)
	if err == nil {
		err = invocation.WriteNewMode(filepath.Join(dir, manName(cmd)+".1"), page, invocation.PublicMode)
	}
	for _, c := range cmd.Commands() {
		if err == nil && c.IsAvailableCommand() {
			err = writePages(c, dir)
		}
	}
	return err
}
