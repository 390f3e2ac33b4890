"""Keys in the addresses of endpoints are shown to nobody."""

import logging

import httpx
import pytest

from outcry.primitives.evm.endpoints import Discreet, shown, without_secrets

KEY = "s3cretKeyOfMine"


@pytest.mark.parametrize(
    ("url", "expected"),
    [
        ("http://127.0.0.1:8545", "http://127.0.0.1:8545"),
        ("https://eth.example.org/", "https://eth.example.org"),
        ("http://[::1]:8545", "http://[::1]:8545"),
        (f"https://eth.example.org/v3/{KEY}", "https://eth.example.org/..."),
        (f"https://eth.example.org?apikey={KEY}", "https://eth.example.org/..."),
        (f"https://user:{KEY}@eth.example.org:8545", "https://eth.example.org:8545/..."),
        (f"https://{KEY}@eth.example.org/rpc", "https://eth.example.org/..."),
        (f"https://user:1/{KEY}@eth.example.org", "https://..."),
        (f"https://user:{KEY}", "https://..."),
        (f"htps://eth.example.org/{KEY}", "..."),
        (KEY, "..."),
    ],
)
def test_an_address_is_shown_without_what_may_be_a_key(url, expected):
    assert shown(url) == expected


@pytest.mark.parametrize(
    "url",
    [
        f"https://eth.example.org/v3/{KEY}",
        f"https://eth.example.org/rpc?apikey={KEY}&chain=1",
        f"https://eth.example.org/rpc?{KEY}",
        f"https://user:{KEY}@eth.example.org/rpc",
    ],
)
def test_a_key_that_somebody_repeats_is_left_out(url):
    said = f"{url} does not answer; project {KEY} has no access"
    assert KEY not in without_secrets(said, [url])
    assert "eth.example.org" in without_secrets(said, [url])


def test_what_is_no_secret_stays():
    said = "rpc v3 at 127.0.0.1 refused: execution reverted"
    assert without_secrets(said, ["http://127.0.0.1:8545", "https://e.org/v3/rpc"]) == said


def test_the_log_of_httpx_does_not_tell_keys(caplog):
    url = f"https://user:{KEY}x@eth.example.org/v3/{KEY}"
    discreet, logger = Discreet([url]), logging.getLogger("httpx")
    logger.addFilter(discreet)
    caplog.set_level(logging.INFO, "httpx")
    transport = httpx.MockTransport(lambda _: httpx.Response(200))
    try:
        httpx.Client(transport=transport).post(url)
    finally:
        logger.removeFilter(discreet)
    assert "POST https://" in caplog.text
    assert KEY not in caplog.text
