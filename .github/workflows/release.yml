# Makes a draft release with the files of `make dist`. This workflow has not run on GitHub yet.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # with the tags
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27" # its newest patch, as in the tests. go.mod has only the lowest one
          check-latest: true
      - run: .ci/publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
