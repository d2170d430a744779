import pathlib
import re

from page import DOCS, Page

HERE = pathlib.Path(__file__).parent
SOURCES = "".join(test.read_text() for test in HERE.glob("test_*.py"))


def test_every_page_with_steps_is_followed_or_has_a_reason():
    pages = DOCS.rglob("*.md")
    with_steps = {str(page.relative_to(DOCS)) for page in pages if Page(page).untaken}
    followed = set(re.findall(r'mark\.follows\("([^"]+)"\)', SOURCES))
    listed = set(re.findall(r"^([^#\s]+) \| \S", (HERE / "not-followed.txt").read_text(), re.MULTILINE))

    assert sorted(with_steps - followed - listed) == [], "write a test for these pages, or add them to not-followed.txt"
    assert sorted(listed - (with_steps - followed)) == [], "remove these pages from not-followed.txt"


def test_every_section_that_a_test_leaves_is_followed_by_another():
    left = {name for names in re.findall(r"page\.leave\((.*)\)", SOURCES) for name in re.findall(r'"([^"]+)"', names)}
    assert left - set(re.findall(r'mark\.follows\("[^"]+", "([^"]+)"\)', SOURCES)) == set()
