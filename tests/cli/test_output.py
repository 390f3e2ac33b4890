"""What commands print on terminals and elsewhere."""

import json

import pytest

from outcry.cli import output
from outcry.cli.connect import money_may_be_left
from outcry.cli.output import counted, explain, print_table
from outcry.client import NodeUnreachable

KEY = "0x" + "ab" * 32
ROWS = [["alice", KEY, 7], ["bob", KEY[::-1], 12]]


@pytest.mark.parametrize("width", [40, 80, 200])
def test_keys_are_whole_on_any_terminal(capsys, monkeypatch, width):
    monkeypatch.setenv("FORCE_COLOR", "1")  # rich takes it for a terminal
    monkeypatch.setenv("COLUMNS", str(width))
    print_table("accounts", ["name", "private key", "nonce>"], ROWS)
    lines = capsys.readouterr().out.splitlines()
    assert any(KEY in line for line in lines)
    assert any("bob" in line for line in lines)
    assert "…" not in "".join(lines)


def test_what_takes_long_says_how_far_it_is_without_a_terminal_too(capsys, monkeypatch):
    monkeypatch.setattr(output, "LINE_S", 0)
    with counted("epochs", 200) as seen:
        seen(40)
    captured = capsys.readouterr()
    assert (captured.out, captured.err) == ("", "  epochs: 40 of 200\n")


def test_the_next_step_is_told_once_if_money_may_be_left():
    with pytest.raises(NodeUnreachable) as raised, money_may_be_left():
        raise NodeUnreachable("http://node.example", "refused")
    first, step = explain(raised.value).splitlines()
    assert first == "error E442: no node answered at http://node.example (refused)"
    assert step.startswith("  next: check the address in --node")
    assert step.endswith("withdraw your money from the vault with: outcry exit")


@pytest.mark.parametrize("printer", [output.print_json, output.print_json_line])
def test_json_has_a_strangers_text_as_it_is_and_steers_no_terminal(capsys, printer):
    memo = "é\x9b2J\u202e\\\x7f"
    printer({"memo": memo})
    printed = capsys.readouterr().out
    assert json.loads(printed) == {"memo": memo}
    assert {sign for sign in printed if not sign.isprintable()} == {"\n"}
