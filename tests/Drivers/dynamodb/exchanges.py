"""Reads the files in answers/. README.md there describes them."""

import dataclasses
import json
import re


@dataclasses.dataclass
class Exchange:
    line: int
    options: dict
    operation: str
    request: str
    error: str | None
    answer: dict


def read(path):
    for block in re.finditer(r"(?:^.+\n)+", path.read_text(encoding="utf-8"), re.MULTILINE):
        text = re.sub(r"(?m)^#.*\n", "", block[0])
        if not text:
            continue
        parts = re.fullmatch(r"(?P<options>(?:@.*\n)*)(?P<operation>\w+)(?P<request>(?s:.*?))\n--\n(?:error (?P<error>\S+ \d+).*\n)?(?P<answer>(?s:.*))", text)
        yield Exchange(
            block.string.count("\n", 0, block.start()) + 1, dict(re.findall(r"@ (\w+) ?(.*)", parts["options"])),
            parts["operation"], parts["request"].strip() or "{}", parts["error"], json.loads(parts["answer"] or "{}"))


def spelled_out(value, variables):
    """Replaces the short forms."""
    match value:
        case str() if value in variables:
            return variables[value]
        case str():
            return re.sub(r"<(.)\*(\d+)>", lambda run: run[1] * int(run[2]), value)
        case dict():
            return {spelled_out(name, {}): spelled_out(member, variables) for name, member in value.items()}
        case list():
            return [spelled_out(copy, variables) for element in value for copy in _copies(element)]
    return value


def _copies(element):
    match element:
        case {"$times": count, "$of": pattern}:
            return [json.loads(json.dumps(pattern).replace("$n", str(number))) for number in range(count)]
    return [element]
