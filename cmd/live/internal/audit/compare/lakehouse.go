package compare

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/hopcheck/hopcheck/hops"
)

// tableFormats have a log that says which files and rows count. Reading all files would invent and hide findings.
var tableFormats = []struct{ name, folder, sign string }{
	{"a Delta table", "_delta_log", ""},
	{"a Hudi table", ".hoodie", ""},
	{"an Iceberg table", "metadata", ".metadata.json"},
}

// refuseTables returns an error if one of the files belongs to a log that is not read.
func refuseTables(names []string) error {
	for _, name := range names {
		for _, t := range tableFormats {
			if strings.Contains("/"+name, "/"+t.folder+"/") && strings.Contains(name, t.sign) {
				return fmt.Errorf("%s belongs to %s, whose log the audit cannot read: write the IDs of the table "+
					"to plain Parquet, and audit that", name, t.name)
			}
		}
		if sink, _, ok := strings.Cut(name, "/"+hops.SinkLogDir+"/"); ok {
			return fmt.Errorf("%s is a file sink of Spark, whose log says which files count: audit that folder", sink)
		}
	}
	return nil
}

// inner matches the folders that a table has below its root.
var inner = regexp.MustCompile(`(/data)?(/[^/=]+=[^/]*)*/?$`)

// RefusePart returns an error if a folder is a part of a table or sink, whose log is above it. open opens a folder.
func RefusePart(ctx context.Context, folder string, open func(folder string) Files) error {
	root := inner.ReplaceAllString(folder, "")
	if root == strings.TrimSuffix(folder, "/") {
		return nil
	}
	logs := []string{hops.SinkLogDir}
	for _, t := range tableFormats {
		logs = append(logs, t.folder)
	}
	for _, log := range logs {
		names, _ := open(root).List(ctx, log) // the user may have no right above the folder
		for i := range names {
			names[i] = root + "/" + names[i]
		}
		if err := refuseTables(names); err != nil {
			return err
		}
	}
	return nil
}
