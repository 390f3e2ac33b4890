"""Which client counts, if a proxy stands between."""

import pytest

from outcry.node.api.proxies import Proxies

TRUSTED = ["127.0.0.1", "10.0.0.0/8", "fd00::/8"]


def client(peer, *headers, trusted=TRUSTED):
    """Whom a request from `peer` with these headers counts for."""
    scope = {"client": (peer, 5), "headers": [(k.encode(), v.encode()) for k, v in headers]}
    Proxies(trusted).look_behind(scope)
    return scope["client"][0]


def behind(*headers):
    return client("10.1.2.3", *headers)


XFF = "x-forwarded-for"


@pytest.mark.parametrize(
    ("told", "found"),
    [
        ("203.0.113.7", "203.0.113.7"),
        (" 203.0.113.7 ", "203.0.113.7"),
        ("198.51.100.1, 203.0.113.7", "203.0.113.7"),
        ("198.51.100.1, 203.0.113.7, 10.0.0.9,127.0.0.1", "203.0.113.7"),
        ("203.0.113.7:51234", "203.0.113.7"),
        ("2001:db8::7", "2001:db8::7"),
        ("[2001:db8::7]:443", "2001:db8::7"),
        ("::ffff:203.0.113.7", "203.0.113.7"),
        ("10.0.0.5, 10.0.0.9", "10.0.0.5"),
    ],
)
def test_the_nearest_address_that_is_no_proxy_counts(told, found):
    assert behind((XFF, told)) == found


@pytest.mark.parametrize(
    "told", ["", ",", "unknown", "203.0.113", "203.0.113.7,", "203.0.113.7 x", "\xff", "1" * 9_000]
)
def test_the_proxy_counts_if_its_header_is_malformed(told):
    assert behind((XFF, told)) == "10.1.2.3"


def test_the_proxy_counts_without_a_header():
    assert behind() == "10.1.2.3"


def test_a_stranger_cannot_speak_for_others():
    assert client("203.0.113.9", (XFF, "198.51.100.1")) == "203.0.113.9"
    assert client("127.0.0.1", (XFF, "198.51.100.1"), trusted=[]) == "127.0.0.1"


def test_several_headers_are_one_list():
    assert behind((XFF, "198.51.100.1"), (XFF, "203.0.113.7, 10.0.0.9")) == "203.0.113.7"


@pytest.mark.parametrize(
    ("told", "found"),
    [
        ("for=203.0.113.7", "203.0.113.7"),
        ('for=198.51.100.1, For="[2001:db8::7]:4711";proto=https', "2001:db8::7"),
        ("proto=https; for=203.0.113.7;by=10.0.0.9, for=10.0.0.9", "203.0.113.7"),
        ("for=_hidden", "10.1.2.3"),
        ("proto=https", "10.1.2.3"),
        ('for=203.0.113.7;host="a,for=198.51.100.1"', "10.1.2.3"),
        ('for=203.0.113.7;host="a,for=198.51.100.1;b=\\""', "10.1.2.3"),
    ],
)
def test_the_standard_header_counts_likewise(told, found):
    assert behind(("forwarded", told)) == found


def test_two_headers_have_to_agree():
    assert behind((XFF, "203.0.113.7"), ("forwarded", "for=203.0.113.7")) == "203.0.113.7"
    assert behind((XFF, "203.0.113.7"), ("forwarded", "for=198.51.100.1")) == "10.1.2.3"
    assert behind((XFF, "203.0.113.7"), ("forwarded", "for=unknown")) == "10.1.2.3"


def test_a_long_list_costs_no_more_than_a_short_one():
    assert behind((XFF, "198.51.100.1," + "10.0.0.9," * 1_000 + "10.0.0.9")) == "10.0.0.9"
