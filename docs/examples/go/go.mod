module example.com/billing

go 1.27.0

require github.com/twmb/franz-go v1.22.6
