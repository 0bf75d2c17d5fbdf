"""Replaces the generated parts of a page, which stand between marks."""

END = "<!-- end -->"


def line(cells) -> str:
    """Returns one row of a Markdown table."""
    return f"| {' | '.join(cells)} |"


def replaced(text: str, begin: str, lines: list) -> str:
    before, _, after = text.partition(begin)
    _, _, after = after.partition(END)
    return "\n".join([before + begin, "", *lines, "", END + after])
