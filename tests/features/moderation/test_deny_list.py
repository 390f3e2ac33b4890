"""The deny list's format, and its file."""

import base58
import pytest
import trio

from outcry.node.faults import DenyListInvalid
from outcry.node.files import deny_list
from outcry.node.files.deny_list import DenyList, append_rules
from outcry.primitives.ipfs.cid import RAW, from_text
from outcry.primitives.ipfs.denylist import DenyRules, cid_rule, seller_rule, word_rule
from tests.waiting import until

# Both double hashes are examples of IPIP-383.
TEXT = "bafybeidjwik6im54nrpfg7osdvmx7zojl5oaxqel5cmsz46iuelwf5acja"
HASHED = "//QmX9dhRcQcKUw3Ws8485T5a9dtjrSCQaUAHnG4iK9i4ceM"
OTHER = from_text("bafybeiefwqslmf6zyyrxodaxx4vwqircuxpza5ri45ws3y5a62ypxti42e")
LEGACY = "//d9d295bde21f422d471a90f2a37ec53049fdf3e5fa3ee2e8f20e10003da429e7"
CID = from_text(TEXT)


@pytest.mark.parametrize(
    "text",
    [
        HASHED,
        f"/ipfs/{TEXT}/* reason:court",
        f"/ipfs/{base58.b58encode(CID[2:]).decode()}/",
        f"/ipfs/f{CID.hex()}",
        f"version: 1\nhints:\n  a: b\n---\n# why\n\n/ipfs/{TEXT.upper()}",
        f"!{HASHED}\n/ipfs/{TEXT}",
    ],
)
def test_a_rule_denies_a_cid_under_any_codec(text):
    rules = DenyRules(text)
    assert rules.denies_cid(CID)
    assert rules.denies_cid(bytes([1, RAW]) + CID[2:])
    assert (rules.denies_cid(OTHER), rules.skipped) == (False, [])


def test_double_hashes_are_those_of_the_specification():
    assert cid_rule(TEXT) == HASHED
    assert DenyRules(LEGACY).denies_cid(OTHER)


@pytest.mark.parametrize("text", [f"{HASHED}\n!/ipfs/{TEXT}", f"/ipfs/{TEXT}/a*", "/ipns/a.test"])
def test_exceptions_paths_and_names_deny_no_file(text):
    assert (DenyRules(text).denies_cid(CID), DenyRules(text).skipped) == (False, [])


@pytest.mark.parametrize(
    "line",
    ["ivory", "/ipfs/b", "/ipfs/f-1", "/ipfs/é", "//gW81", "/outcry/seller/0x1", "/outcry/word/-"],
)
def test_a_line_that_is_no_rule_is_named_and_skipped(line):
    rules = DenyRules(f"name: mine\n---\n{line}\n{HASHED}")
    assert ([number for number, _ in rules.skipped], rules.denies_cid(CID)) == ([3], True)


def test_rules_before_the_header_of_an_appended_list_still_count():
    assert DenyRules(f"{HASHED}\nname: theirs\n---\n{LEGACY}").denies_cid(CID)


def test_words_match_whole_in_any_spelling_unless_an_exception_covers_them():
    rules = DenyRules(f"{word_rule('Ivory')}\n!{word_rule('ivory white')}\n{word_rule('象牙')}")
    denied = ["ÍVORY!", "iv\u200bory", "\uff49vory", "ivory white, real ivory", "古い象牙の箱"]
    assert all(map(rules.denies_text, denied))
    assert not any(map(rules.denies_text, ["", "ivoryish", "Ivory-white paint", "象"]))


async def test_the_list_follows_its_file_and_outlasts_a_broken_one(tmp_path, monkeypatch):
    monkeypatch.setattr(deny_list, "RELOAD_S", 0.005)
    path, seller = tmp_path / "node.deny", bytes(20)
    path.write_text(HASHED)
    found = DenyList(path)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(found.run)
        append_rules(path, [seller_rule(seller)])
        await until(lambda: found.denies_seller(seller))
        nursery.cancel_scope.cancel()
    path.write_text("version: 2\n---\n")
    with pytest.raises(DenyListInvalid):
        found.reload()
    assert found.denies_cid(CID)
    path.unlink()
    found.reload()
    assert not found.denies_cid(CID)
