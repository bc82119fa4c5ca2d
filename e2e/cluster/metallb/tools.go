//go:build tools

// Package tools names the commands that ../build.sh builds, so that `go mod tidy` keeps their modules.
package tools

import (
	_ "go.universe.tf/metallb/controller"
	_ "go.universe.tf/metallb/speaker"
)
