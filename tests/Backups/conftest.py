import os
import sys

import pytest
import seaweed

sys.path.append(str(seaweed.ROOT / "tests/Drivers"))


@pytest.fixture(scope="session")
def bucket():
    if seaweed.WEED is None:
        pytest.skip(seaweed.MISSING)
    with seaweed.serve() as running:
        yield running


@pytest.fixture
def prefix(bucket):
    """A prefix that no other test uses."""
    return os.urandom(6).hex()
