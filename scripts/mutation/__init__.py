"""The parts of scripts/mutate, in reading order: tokens, sites, sample, build, runs, hunt, report."""
