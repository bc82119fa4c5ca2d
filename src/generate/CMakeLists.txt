# Writes CRDs and docs/api.md from the described types.
program(endstate-generate endstate_apis reconcile endstate_common)
optimize(-Og endstate-generate)
