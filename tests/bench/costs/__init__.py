"""The loads, clusters and tables of fleet.py and steady_fleet.py."""
