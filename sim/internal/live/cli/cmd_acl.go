package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/sim/internal/live/run/worlds"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

func (p *program) aclCommand() *cobra.Command {
	var f dataFlags
	c := &cobra.Command{
		Use:   "acl USER",
		Short: "Print the Kafka ACL commands that let a user test or audit",
		Long: "Acl prints calls of kafka-acls.sh. It connects to nothing. Runs need rights for names that begin with\n" +
			worlds.Stem + " alone. With --from, --to or --group, it prints the rights of that audit instead.",
		Example: "tester\nauditor --from orders --to invoices --group billing",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			all := runRights
			if f != (dataFlags{}) {
				all = f.rights()
			}
			if len(all) == 0 {
				return exit.Wrong("name a topic with --from or --to")
			}
			for _, rights := range all {
				fmt.Fprintf(p.out, "kafka-acls.sh --bootstrap-server \"$HOPCHECK_BROKERS\" --add --allow-principal %s "+
					"--resource-pattern-type %s\n", fit.ShellWord("User:"+args[0]), rights)
			}
			return nil
		},
	}
	c.Flags().StringVar(&f.from.name, "from", "", "topic with the records of an audit")
	c.Flags().StringVar(&f.to.name, "to", "", "topic with the effects")
	c.Flags().StringVar(&f.group, "group", "", "consumer group whose offsets the audit reads")
	return c
}

var runRights = []string{
	"prefixed --topic " + worlds.Stem + " --operation Create --operation Read --operation Write --operation Delete",
	"prefixed --group " + worlds.Stem + " --operation Read --operation Delete",
	"prefixed --transactional-id " + worlds.Stem + " --operation Write",
}

// rights returns those of an audit. Read includes Describe. Read on the group would allow commits.
func (f dataFlags) rights() (all []string) {
	for _, side := range []sideFlags{f.from, f.to} {
		if side.named() && !side.isTable() && !side.isFolder() {
			all = append(all, "literal --topic "+fit.ShellWord(side.name)+" --operation Read --operation DescribeConfigs")
		}
	}
	if f.group != "" {
		all = append(all, "literal --group "+fit.ShellWord(f.group)+" --operation Describe")
	}
	return all
}
