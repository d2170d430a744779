"""Leaves out the tests that are marked `long`, in every folder, unless the long tier is running."""

from coterie_cluster import IS_LONG


def pytest_collection_modifyitems(items):
    items[:] = [item for item in items if IS_LONG or not item.get_closest_marker("long")]
