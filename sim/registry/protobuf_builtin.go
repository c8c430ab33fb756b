package registry

import (
	"fmt"
	"path"
	"strings"
)

// builtIn has the types that Confluent's registry knows besides those of protoc, by their files.
var builtIn = map[string]string{
	"confluent/type/decimal": message("Decimal", "bytes value, uint32 precision, int32 scale"),

	"google/type/calendar_period": enum("CalendarPeriod", "CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR"),
	"google/type/color":           imports("wrappers") + message("Color", "float red, float green, float blue, google.protobuf.FloatValue alpha"),
	"google/type/date":            message("Date", "int32 year, int32 month, int32 day"),
	"google/type/datetime": imports("duration") + message("DateTime",
		"int32 year, int32 month, int32 day, int32 hours, int32 minutes, int32 seconds, int32 nanos",
		"oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }") + message("TimeZone", "string id, string version"),
	"google/type/dayofweek": enum("DayOfWeek", "DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY"),
	"google/type/decimal":   message("Decimal", "string value"),
	"google/type/expr":      message("Expr", "string expression, string title, string description, string location"),
	"google/type/fraction":  message("Fraction", "int64 numerator, int64 denominator"),
	"google/type/interval":  imports("timestamp") + message("Interval", "google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time"),
	"google/type/latlng":    message("LatLng", "double latitude, double longitude"),
	"google/type/money":     message("Money", "string currency_code, int64 units, int32 nanos"),
	"google/type/month":     enum("Month", "MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER"),
	"google/type/phone_number": "message PhoneNumber { oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; " +
		message("ShortCode", "string region_code, string number") + "}",
	"google/type/postal_address": message("PostalAddress", "int32 revision, string region_code, string language_code, string postal_code, "+
		"string sorting_code, string administrative_area, string locality, string sublocality, repeated string address_lines, "+
		"repeated string recipients, string organization"),
	"google/type/quaternion": message("Quaternion", "double x, double y, double z, double w"),
	"google/type/timeofday":  message("TimeOfDay", "int32 hours, int32 minutes, int32 seconds, int32 nanos"),
}

func imports(file string) string { return `import "google/protobuf/` + file + `.proto"; ` }

func message(name, fields string, more ...string) string {
	return "message " + name + " { " + numbered(strings.Split(fields, ", "), 1) + strings.Join(more, " ") + " } "
}

func enum(name, values string) string {
	return "enum " + name + " { " + numbered(strings.Fields(values), 0) + "} "
}

func numbered(items []string, first int) (text string) {
	for i, item := range items {
		text += fmt.Sprintf("%s = %d; ", item, first+i)
	}
	return text
}

// builtInPart returns the file for an import, if it is built in.
func builtInPart(name string) (p part, ok bool) {
	// The client for Python has "types" in its path.
	file := strings.Replace(strings.TrimSuffix(name, ".proto"), "confluent/types/", "confluent/type/", 1)
	types, ok := builtIn[file]
	return part{name: name, text: `syntax = "proto3"; package ` + strings.ReplaceAll(path.Dir(file), "/", ".") + "; " + types}, ok
}
