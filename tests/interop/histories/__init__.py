"""Runs histories (generated sequences of operator actions on a job) on HashiCorp's Nomad and on this program. README.md
describes the method."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "e2e"))
