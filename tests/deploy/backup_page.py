"""Reads the commands of the manual's page about scheduled backups."""

import re

from source_tree import TOP

PAGE = TOP / "docs" / "operations" / "scheduled-backups.md"


def blocks_of(title: str) -> list[str]:
    section = PAGE.read_text().partition(f"\n## {title}\n")[2].partition("\n## ")[0]
    return re.findall(r"```\w+\n(.*?)```", section, re.DOTALL)
