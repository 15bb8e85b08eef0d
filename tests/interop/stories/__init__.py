"""Runs stories (a job that is hard to move, and a few operator steps) on HashiCorp's Nomad and on this program.
README.md describes the method."""
