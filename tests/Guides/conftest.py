import pytest
from machines import Site
from page import DOCS, Page


@pytest.fixture
def site(tmp_path):
    machines = Site(tmp_path)
    yield machines
    machines.close()


@pytest.fixture
def page(request):
    """The page that the test follows. A test that passes must have taken all of its steps."""
    path, *section = request.node.get_closest_marker("follows").args
    followed = Page(DOCS / path, *section)
    failed_before = request.session.testsfailed
    yield followed
    assert request.session.testsfailed > failed_before or followed.untaken == [], f"steps of {followed.path} were not taken"
