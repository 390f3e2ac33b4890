"""Which address records a node keeps, and what it announces of itself."""

from ipaddress import ip_address, ip_network

import pytest
from msgspec.structs import replace

from outcry.p2p import Limits
from outcry.p2p.discovery import book as books
from outcry.p2p.discovery import records
from outcry.p2p.discovery.book import AddressBook
from outcry.p2p.discovery.outside import outside_addresses
from outcry.p2p.discovery.records import AddressRecord, RelayAddress, sign_record
from outcry.p2p.faults import AddressRecordInvalid
from outcry.primitives import codec
from outcry.primitives.runtime.hosts import may_dial
from tests.p2p.conftest import NETWORK, config_of, seed_of
from tests.p2p.topology import peer_id

HERE, THERE = "/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/tcp/2"
PUBLIC, OTHER = "192.88.99.1", "192.88.99.2"  # nothing in this file dials


def record(author, number, *transports, relays=(), signer=None, network=NETWORK):
    stated = AddressRecord(peer_id(author), number, transports, relays)
    return sign_record(stated, seed_of(author if signer is None else signer), network)


@pytest.fixture
def book():
    made = AddressBook(config_of(0, validators=3))
    assert made.add(record(1, 5, HERE), 0)
    return made


@pytest.mark.parametrize(
    "forged",
    [
        record(1, 6, THERE, signer=2),
        record(0, 6, THERE, signer=2),
        record(1, 6, THERE, network=bytes(32)),
        replace(record(1, 5, THERE), record=record(1, 6, THERE).record),
        replace(record(1, 6, THERE), signature=b""),
        record(1, 6, "/unix/run/socket"),
        record(1, 6, "/ip4/127.0.0.1/tcp/65536"),
        record(1, 6, "/ip4/0x7f.1/tcp/1"),
        record(1, 6, "/dnsaddr/localhost/tcp/1"),
        record(1, 6, relays=(RelayAddress("nobody", HERE),)),
        record(1, 6, relays=(RelayAddress(peer_id(9), "elsewhere"),)),
    ],
)
def test_a_forged_or_malformed_record_changes_nothing(book, forged):
    before = book.encode()
    for _ in range(2 * books.UPDATES_AT_ONCE):
        with pytest.raises(AddressRecordInvalid):
            book.add(forged, 0)
    assert book.encode() == before
    assert book.add(record(1, 6, THERE), 0), "forgeries do not use up the author's updates"


def test_stale_records_and_those_of_strangers_change_nothing(book):
    before = book.encode()
    ignored = [record(1, 4, THERE), record(1, 5, THERE), *(record(n, 9) for n in range(3, 200))]
    assert not any(book.add(each, 0) for each in ignored)
    assert book.encode() == before


@pytest.mark.long
def test_endless_records_of_a_validator_are_taken_at_a_bounded_rate(book):
    taken = sum(book.add(record(2, number), now_s=number / 10) for number in range(1_050))
    assert taken == books.UPDATES_AT_ONCE + 100 // books.UPDATE_INTERVAL_S
    assert len(book.others()) == 2


def test_the_largest_record_fits_its_share_of_a_message():
    longest = "a" * records.ADDRESS_CHARACTERS_MAX
    relays = (RelayAddress("a" * 64, longest),) * records.RELAYS_MAX
    largest = record(1, records.LAST_NUMBER, *[longest] * records.ADDRESSES_MAX, relays=relays)
    assert len(codec.encode(largest)) <= records.RECORD_BYTES_MAX


def test_a_node_outnumbers_a_record_that_it_signed_with_a_wrong_clock(book):
    book.announce((HERE,), ())
    assert book.add(record(0, 2**62, THERE), 0)
    assert (book.own.number, book.own.transports) == (2**62 + 1, (HERE,))


def test_former_validators_are_forgotten_once_all_present_ones_are_known(book):
    present = {peer_id(number) for number in (0, 7)}
    book.set_validators(present)
    assert [each.peer for each in book.others()] == [peer_id(1)]
    book.add(record(7, 1), 0)
    book.set_validators(present)
    assert [each.peer for each in book.others()] == [peer_id(7)]


def test_the_book_stays_bounded_however_often_the_set_changes(book):
    for number in range(2, 200):
        book.set_validators({peer_id(number)})
        assert book.add(record(number, 1), 0)
    assert len(book.others()) == books.ENTRIES_MAX


def test_a_saved_book_is_read_again_and_a_damaged_one_is_ignored(book, tmp_path):
    config, data = config_of(0, validators=1, address_book=tmp_path / "book"), book.encode()
    config.address_book.write_bytes(data)
    assert AddressBook(config).signed() == book.signed()
    for damaged in (b"", data[:-9], data.replace(b"tcp/1", b"tcp/2"), data * 1_000):
        config.address_book.write_bytes(damaged)
        assert AddressBook(config).others() == []


@pytest.mark.parametrize(
    "host",
    [
        *("127.0.0.1", "0.0.0.0", "10.1.2.3", "172.16.0.1", "192.168.1.1", "100.64.0.1"),
        *("169.254.1.1", "192.0.0.192", "198.18.0.1", "224.0.0.1", "255.255.255.255"),
        *("::", "::1", "fe80::1", "fec0::1", "fd00::1", "ff0e::1", "::127.0.0.1"),
        *("::ffff:127.0.0.1", "64:ff9b::10.0.0.1", "2002:a00:1::", "2001::1"),
    ],
)
def test_an_address_that_is_not_public_needs_the_operators_consent(host):
    address = ip_address(host)
    assert not may_dial(address, [ip_network("10.9.0.0/16")])
    assert may_dial(address, [ip_network(host)]) != address.is_unspecified


@pytest.mark.parametrize(
    ("changes", "observed", "before", "expected"),
    [
        ({}, [PUBLIC], [], [PUBLIC]),
        ({}, [PUBLIC, PUBLIC, OTHER], [OTHER], [PUBLIC]),
        ({}, [PUBLIC, OTHER], [PUBLIC], [PUBLIC]),
        ({}, [], [PUBLIC], [PUBLIC]),
        ({}, ["10.0.0.1", "127.0.0.1", "", "nonsense", "2a00::1"], [], []),
        ({"private_networks": [ip_network("10.0.0.0/8")]}, ["10.0.0.1"], [], ["10.0.0.1"]),
        ({"listen_host": "10.0.0.1"}, [PUBLIC], [], [PUBLIC]),
        ({"listen_host": PUBLIC}, [OTHER], [], [PUBLIC]),
        ({"listen_host": "127.0.0.1"}, [PUBLIC], [], []),
        ({"announce": [f"/ip4/{OTHER}/tcp/7"]}, [PUBLIC], [], [OTHER]),
        ({"announce": []}, [PUBLIC], [PUBLIC], []),
        ({"sentries": [HERE]}, [PUBLIC], [PUBLIC], []),
        ({"limits": Limits(strangers_max=0)}, [PUBLIC], [PUBLIC], []),
    ],
)
def test_a_node_announces_the_address_that_most_peers_see(changes, observed, before, expected):
    def transports(hosts):
        return tuple(f"/ip4/{host}/tcp/7" for host in hosts)

    config = config_of(0, validators=1, **{"listen_host": "0.0.0.0"} | changes)
    assert outside_addresses(config, 7, observed, transports(before)) == transports(expected)
