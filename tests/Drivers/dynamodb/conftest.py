"""What the tests of DynamoDB's API share: one cluster for those that leave it whole, and an environment in which no SDK looks for an account."""

import os
import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from coterie_cluster import Cluster  # noqa: E402

for name in [name for name in os.environ if name.startswith("AWS_")]:
    del os.environ[name]
os.environ.update(
    AWS_ACCESS_KEY_ID="dummy", AWS_SECRET_ACCESS_KEY="dummy", AWS_DEFAULT_REGION="us-east-1", AWS_EC2_METADATA_DISABLED="true",
    AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull, no_proxy="*")


@pytest.fixture(scope="session")
def cluster(request):
    """Three nodes that no test harms."""
    with Cluster() as running:
        yield running
        running.keep_directory = request.session.testsfailed > 0
