"""Text as editors and Windows save it, and what is said where it cannot be read."""

from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.text.text_files import (
    TextUnreadable,
    parse_json,
    parse_toml,
    read_text,
    to_text,
)
from tests.saved_files import SAVED

TEXT = 'name = "Jürgen"\nlot = 0.10\n'


@pytest.mark.parametrize("save", SAVED.values(), ids=SAVED)
def test_a_text_is_the_same_however_it_was_saved(save):
    assert to_text(save(TEXT)).rstrip("\n") == TEXT.rstrip("\n")


@given(st.binary(max_size=60))
def test_no_bytes_are_read_otherwise_than_as_text_or_refused(data):
    with suppress(TextUnreadable):
        assert "\0" not in to_text(data)


def test_utf_8_is_never_taken_for_the_old_code_page():
    table = "Title,Price\nBrand\u2122,19.50\n"
    assert to_text(table.encode(), "cp1252") == table


def test_an_old_code_page_is_refused_with_its_line():
    with pytest.raises(TextUnreadable, match=r"line 2: .* another encoding; save the file as"):
        to_text("# a\nname = 'Jürgen'".encode("cp1252"))


@pytest.mark.parametrize("data", [b"a\0b", b"\xff\xfe\x00", b"PK\x03\x04\x00\x00"])
def test_what_is_no_text_is_refused(data):
    with pytest.raises(TextUnreadable, match="not text"):
        to_text(data)


def test_a_text_has_a_size(tmp_path):
    (tmp_path / "it").write_text("12345")
    assert read_text(tmp_path / "it", bytes_max=5) == "12345"
    with pytest.raises(TextUnreadable, match="longer than 4 bytes"):
        read_text(tmp_path / "it", bytes_max=4)


def test_a_number_with_a_point_stays_exact():
    assert parse_toml(TEXT)["lot"] == "0.10"


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("name = \u201cann\u201d", "line 2, column 8: invalid value; write straight quotes"),
        ("name =\u00a0'ann'", "line 2, column 7: invalid value; write an ordinary space"),
        ('data = "C:\\data"', "line 2, column 1.: .*; write / instead of"),
        ("stake = 0,5", "line 2, column 10: .*; write a point in a number"),
        ("name = ann", "line 2, column 8: invalid value; write a text in quotes"),
        ("a = 2", "line 2, column 5: .*; each name may stand there once"),
        ("[b", "line 2, column 2: .*; correct that line"),
    ],
)
def test_toml_that_cannot_be_read_is_answered_with_what_to_write(line, why):
    with pytest.raises(TextUnreadable, match=why):
        parse_toml(f"a = 1\n{line}")


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ('{\n "ä": 1,\n}', "line 3, column 1: trailing comma in object"),
        ("{\n \u201ca\u201d: 1}", "line 2, column 2: .*; write straight quotes"),
        ("", "it is empty"),
        ("// mine\n{}", "line 1, column 1: invalid character; remove that line"),
        ('{"a": ', "truncated; is some of the file missing"),
    ],
)
def test_json_that_cannot_be_read_is_answered_with_its_place(text, why):
    with pytest.raises(TextUnreadable, match=why):
        parse_json(text)
