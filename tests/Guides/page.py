"""Takes the commands and the CQL out of a page of the manual."""

import pathlib
import re

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"

# A line of an indented or a fenced block that a reader is meant to type. Other lines there are output or configuration.
TYPED = re.compile(
    r"\$ |cqlsh> |(\./)?coterie [a-z]|(mv|aws|helm|kubectl|docker|podman) "
    r"|(ALTER|CREATE|DROP|TRUNCATE|INSERT|UPDATE|DELETE|SELECT|GRANT|COPY) ")

# A command that a sentence tells the reader to run.
TOLD = re.compile(r"\b[Rr]un `(coterie [^`]+)`")


class Page:
    """A page, or only its section with the given heading. An empty heading stands for the text before the first section."""

    def __init__(self, path: pathlib.Path, section: str | None = None):
        self.path = path
        self._text = path.read_text()
        introduction, *sections = self._text.split("\n## ")
        if section is not None:
            [self._text] = [text for text in sections if text.startswith(section + "\n")] if section else [introduction]
        in_blocks = list(self._steps())
        self.untaken = in_blocks + [command for command in TOLD.findall(self._text) if command not in in_blocks]

    def step(self, part: str) -> str:
        """The first step not yet taken that contains this text. Steps in blocks come before commands within sentences."""
        for step in self.untaken:
            if part in step:
                self.untaken.remove(step)
                return step
        mentioned = [code for code in re.findall(r"`([^`\n]+)`", self._text) if part in code]
        assert mentioned, f"{self.path} has no further step with: {part}"
        return min(mentioned, key=len)

    def skip(self, part: str, because: str) -> None:
        """Marks a step as one that cannot run here."""
        assert because
        self.untaken.remove(next(step for step in self.untaken if part in step))

    def leave(self, *sections: str) -> None:
        """Leaves the steps of these sections to other tests, which name the section in their marker."""
        for section in sections:
            for step in Page(self.path, section).untaken:
                self.untaken.remove(step)

    def block(self, part: str) -> str:
        """The fenced block that contains this text, for a script of several lines. Its steps count as taken."""
        block = next(block for block in re.findall(r"^```\w*\n(.*?)^```", self._text, re.MULTILINE | re.DOTALL) if part in block)
        self.untaken = [step for step in self.untaken if step not in block]
        return block

    def says(self, sentence: str) -> None:
        """Ties a check to the statement that it is for, so that a page cannot come to promise something else unnoticed."""
        assert sentence in self._text, f"{self.path} no longer says: {sentence}"

    def _steps(self):
        language = None
        for line in self._text.splitlines():
            if line.lstrip().startswith("```"):
                language = line.strip("` ") if language is None else None
                continue
            is_code = line.startswith("    ") if language is None else language in ("", "bash", "console", "sql")
            if is_code and TYPED.match(line.strip()):
                yield re.sub(r"^(\$ |cqlsh> )", "", line.strip()).removeprefix("./")
