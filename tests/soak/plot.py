"""Draws a run as one SVG picture."""

import math

from soak.judge import RESOURCES, means_of

WIDTH, LEFT, RIGHT = 960, 56, 16
TOP, PANEL, GAP = 118, 140, 44
POINTS_MAX = 720
SPARED, OTHERS, MEAN, FAULT, INK, GRID = "#0b5cad", "#b9c0c8", "#d1590a", "#f6d9d5", "#24292f", "#e6e9ec"


def text(x, y, words, anchor="start", colour=INK, more=""):
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{colour}"{more}>{words}</text>'


def line(points, colour, width=1.0):
    joined = " ".join(f"{x:.1f},{y:.1f}" for x, y in points)
    return f'<polyline points="{joined}" fill="none" stroke="{colour}" stroke-width="{width}"/>'


def ticks_up_to(highest, count=4):
    """Returns round values from 0 to the first that is not below `highest`."""
    highest = highest or 1
    power = 10 ** math.floor(math.log10(highest / count))
    step = next(power * factor for factor in (1, 2, 5, 10) if power * factor * count >= highest)
    return [step * number for number in range(math.ceil(highest / step) + 1)]


def thinned(points):
    """Keeps the highest of neighbouring points, so that no peak is lost."""
    size = math.ceil(len(points) / POINTS_MAX) or 1
    return [max(points[at:at + size], key=lambda point: point[1]) for at in range(0, len(points), size)]


class Panel:
    def __init__(self, record, row, title, ticks, scale=float):
        self._record, self._ticks, self._scale = record, ticks, scale
        self._top = top = TOP + row * (PANEL + GAP)
        self.parts = [text(LEFT, top - 7, title, more=' font-weight="bold"')]
        for each in record.struck:
            left, right = self.x(each.began), self.x(each.healed)
            self.parts.append(f'<rect x="{left:.1f}" y="{top}" width="{max(right - left, 1.5):.1f}" height="{PANEL}" fill="{FAULT}"/>')
        for tick in ticks:
            self.draw([(0, tick), (record.seconds, tick)], GRID)
            self.parts.append(text(LEFT - 6, self.y(tick) + 4, f"{tick:,g}", "end"))
        for quarter in range(5):
            seconds = record.seconds * quarter / 4
            self.draw([(seconds, ticks[0]), (seconds, ticks[-1])], GRID)
            self.parts.append(text(self.x(seconds), top + PANEL + 14, f"{seconds / 60:.3g}", "middle"))

    def x(self, seconds):
        return LEFT + (WIDTH - LEFT - RIGHT) * min(seconds / self._record.seconds, 1)

    def y(self, value):
        lowest, highest = self._scale(self._ticks[0]), self._scale(self._ticks[-1])
        return self._top + PANEL * (highest - self._scale(max(value, self._ticks[0]))) / (highest - lowest)

    def draw(self, points, colour, width=1.0):
        self.parts.append(line([(self.x(seconds), self.y(value)) for seconds, value in thinned(points)], colour, width))


def resource_panel(record, row, resource):
    title, unit = RESOURCES[resource]
    series = {number: [(use.seconds, getattr(use, resource) / unit) for use in uses] for number, uses in record.uses.items()}
    panel = Panel(record, row, title, ticks_up_to(max((value for points in series.values() for _, value in points), default=0)))
    spared = series.pop(record.spared, [])
    for points in series.values():
        panel.draw(points, OTHERS, 0.7)
    panel.draw(spared, SPARED, 1.5)
    for quarter, mean in enumerate(means_of(record, resource)):
        if quarter in (1, 3) and mean is not None:
            panel.draw([(record.seconds * end / 4, mean / unit) for end in (quarter, quarter + 1)], MEAN, 2)
    return panel


def latency_panel(record, row):
    points = [(seconds, 1000 * p99) for seconds, p99 in record.p99]
    powers = math.ceil(math.log10(max([10, *(value for _, value in points)])))
    panel = Panel(record, row, "p99 from PUBLISH to its acknowledgement at all nodes, ms",
                  [10 ** power for power in range(powers + 1)], math.log10)
    panel.draw(points, INK)
    return panel


def picture(record):
    panels = [resource_panel(record, row, resource) for row, resource in enumerate(RESOURCES)]
    panels.append(latency_panel(record, len(panels)))
    height = TOP + len(panels) * (PANEL + GAP)
    parts = [f'<rect width="{WIDTH}" height="{height}" fill="white"/>', text(WIDTH / 2, height - 10, "minutes", "middle")]
    legend = ((SPARED, f"node {record.spared}, which is spared"), (MEAN, "its means that are compared"),
              (OTHERS, "the other nodes"), (FAULT, "a fault, until all is healed"))
    for column, (colour, words) in enumerate(legend):
        left = LEFT + 220 * column
        parts += [line([(left, 14), (left + 18, 14)], colour, 6), text(left + 24, 18, words)]
    for each in record.struck:
        x, y = panels[0].x(each.began) + 4, TOP - 22
        parts.append(text(x, y, f"{each.name} {each.node or ''}", more=f' font-size="10" transform="rotate(-90 {x:.0f} {y})"'))
    head = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" font-family="sans-serif" font-size="12">'
    return "\n".join([head, *parts, *(part for panel in panels for part in panel.parts), "</svg>\n"])
