"""The runner behind `./dev test`. docs/building.md describes it, and tests/stages.toml feeds it."""
