"""Checks the folders of the source for check_layers.py: each is small and has an order.

A box is what a folder shows: a sub-folder, or a source file together with its header.
"""

import collections
import posixpath
from collections.abc import Iterator

BOXES_MAX = 12

# Maps each box of a folder to the boxes that it uses, with one example include for each.
Arrows = dict[str, dict[str, tuple[str, str]]]


def boxes_of(path: str) -> dict[str, str]:
    """Returns the box that holds the file in each folder above it. Sub-folders end in a slash."""
    *folders, name = path.split("/")
    boxes = [folder + "/" for folder in folders[1:]] + [name.partition(".")[0]]
    return {"/".join(folders[:depth]): box for depth, box in enumerate(boxes, 1)}


def circle_through(start: str, arrows: Arrows) -> list[str]:
    """Returns a shortest cycle through `start`, or an empty list."""
    ways = collections.deque([[start]])
    seen = set()
    while ways:
        way = ways.popleft()
        for box in arrows.get(way[-1], {}):
            if box == start:
                return way + [start]
            if box not in seen:
                seen.add(box)
                ways.append(way + [box])
    return []


def check_folder(folder: str, order: list[str], arrows: Arrows) -> Iterator[str]:
    for place, name in enumerate(order):
        used = arrows.get(name + "/", {})
        for above in order[place + 1:]:
            if above + "/" in used:
                path, header = used[above + "/"]
                yield f'{path}:1: the sub-room {name} must not use {above} ("{header}")'
        if circle := circle_through(name + "/", arrows):
            path, _ = used[circle[1]]
            yield f"{path}:1: a sub-room of {folder} is in a circle: {' -> '.join(circle)}"


def check(includes: dict[str, list[str]], table: dict[str, str], rooms: set[str]) -> list[str]:
    """`includes` has the headers that each file includes; `rooms` has the folders of the rooms."""
    boxes: dict[str, set[str]] = collections.defaultdict(set)
    arrows: dict[str, Arrows] = collections.defaultdict(dict)
    for path, headers in includes.items():
        own = boxes_of(path)
        for folder, box in own.items():
            boxes[folder].add(box)
        for header in headers:
            for folder, box in boxes_of(header).items():
                if own.get(folder, box) != box:
                    arrows[folder].setdefault(own[folder], {}).setdefault(box, (path, header))
    problems = []
    for folder in sorted(boxes):
        parent, name = posixpath.split(folder)
        is_in_a_room = any(folder.startswith(room + "/") for room in rooms)
        if is_in_a_room and folder not in rooms and name not in table.get(parent, "").split():
            problems.append(f"{folder}: this folder is not in SUB_ROOMS of tools/check_layers.py")
        if (is_in_a_room or folder in rooms) and len(boxes[folder]) > BOXES_MAX:
            problems.append(f"{folder}: {len(boxes[folder])} boxes, more than {BOXES_MAX}; "
                            "move some into a sub-room")
        problems += check_folder(folder, table.get(folder, "").split(), arrows[folder])
    return problems
