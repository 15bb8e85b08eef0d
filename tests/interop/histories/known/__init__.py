"""Lists one rule for each known difference in docs/reference/compatibility.md, in the order in which the rules are
applied."""

from . import api, deployments, repair, system

RULES = [*api.RULES, *deployments.RULES, *repair.RULES, *system.RULES]
