"""The differences that docs/reference/compatibility.md lists, one rule each, in the order in which they are tried."""

from . import api, deployments, repair, system

RULES = [*api.RULES, *deployments.RULES, *repair.RULES, *system.RULES]
