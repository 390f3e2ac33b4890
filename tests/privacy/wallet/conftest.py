import pytest

from tests.privacy.wallet.log import Log, Person


@pytest.fixture
def log():
    return Log()


@pytest.fixture
def ann(log):
    return Person(log, b"a" * 32)


@pytest.fixture
def bob(log):
    return Person(log, b"b" * 32)


@pytest.fixture
def eve(log):
    return Person(log, b"e" * 32)
