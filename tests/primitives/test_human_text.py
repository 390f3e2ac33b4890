"""Words in any language are shown as they were written, and none of them misleads."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.text.human_text import composed, harmless, is_harmless, pasted

SCREENSHOT = "Screenshot 2026-01-05 at 10.00.00\u202fAM.png"
PERSIAN = "\u0645\u06cc\u200c\u062e\u0648\u0627\u0647\u0645"
FAMILY = "👨\u200d👩\u200d👧\u200d👦"
SCOTLAND = "🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f"
NEWER_THAN_PYTHON = "\U0001fae9"


@pytest.mark.parametrize(
    "text",
    [
        SCREENSHOT,
        PERSIAN,
        FAMILY,
        SCOTLAND,
        NEWER_THAN_PYTHON,
        "Zu\u0308rich",
        "10\u00a0000 €",
        "東\u3000京",
    ],
)
def test_what_people_write_is_shown_as_it_is(text):
    assert harmless(text) == text
    assert is_harmless(text)
    assert pasted(text) == text


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("invoice\u202efdp.exe", "invoicefdp.exe"),
        ("pay\u200e me\u2067 now\u2069", "pay me now"),
        ("wo\x1b[31mrd\x07", "wo[31mrd"),
        ("a\x9b2Jb", "a2Jb"),
        ("one\r\ntwo\rthree\u2028four", "one\ntwo\nthree\nfour"),
        ("a\tb", "a\tb"),
        ("hid\U000e0061\U000e0062den", "hidden"),
        ("\ud83d", "\ufffd"),
    ],
)
def test_what_could_mislead_is_left_out_and_the_words_stay_whole(text, shown):
    assert harmless(text) == shown
    assert not is_harmless(text)


@given(st.text())
def test_nothing_that_is_shown_steers_a_terminal(text):
    shown = harmless(text)
    assert all(sign >= " " or sign in "\n\t" for sign in shown)
    assert harmless(shown) == shown


def test_columns_from_a_spreadsheet_stay_below_each_other():
    assert pasted("BTC\t1\r\nstETH\t2\r\n") == "BTC     1\nstETH   2\n"


def test_a_letter_and_its_accent_are_one_sign():
    assert composed("Zu\u0308rich") == "Zürich"
