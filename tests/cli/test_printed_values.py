"""What commands and the page print, commands read; what has two meanings, they refuse."""

import io
import re
import time
from decimal import Decimal

import pytest
from typer import BadParameter

from outcry.cli.options import bare, days_in, leading_span, lifetime_in, moment, span
from outcry.cli.output import instant
from outcry.client import Wallet
from outcry.client.amounts import number, ppm_or_zero
from outcry.client.faults import AmountOffGrid, InvalidPhrase
from outcry.client.phrase import phrase_of, wallet_of
from outcry.features.notes.lib.keys import SpendingKey, ViewingKey
from outcry.primitives.text.wording import account_name

WALLET = Wallet.from_hex("7f" * 32)


@pytest.fixture
def screen(outcry):
    """What a command shows of the wallet, between two prompts of a shell."""
    WALLET.save("outcry-wallet.json", "secret", light=True)

    def show(line):
        done = outcry(*line.split())
        assert done.code == 0, done.err
        warning, _, rest = done.err.partition("\n")
        return f"~/outcry$ outcry {line}\n{warning}\n{done.out}{rest}~/outcry$ "

    return show


def test_the_screen_of_a_phrase_brings_the_wallet_back(screen):
    shown = screen("wallet phrase --yes")
    for written in (shown, re.sub(r"([a-z]{4})[a-z]+", r"\1", shown), shown.replace("\n", " ")):
        assert wallet_of(written).account == WALLET.account
    with pytest.raises(InvalidPhrase):
        wallet_of(shown.replace("title", ""))
    with pytest.raises(InvalidPhrase, match="several"):
        wallet_of(shown + phrase_of(Wallet.from_hex("11" * 32)))


def test_the_screens_of_keys_are_read_but_no_public_key_as_a_secret(screen, outcry, monkeypatch):
    for line, code in (("export-key --yes", 0), ("export-key --yes --json", 0), ("show", 2)):
        monkeypatch.setattr("sys.stdin", io.StringIO(screen(f"wallet {line}")))
        done = outcry("wallet", "import", "--light", "--replace", "--wallet", "again.json")
        assert (done.code, WALLET.address in done.out) == (code, not code)
    key = SpendingKey.of(WALLET.evm.secret).viewing.text()
    assert ViewingKey.parse(f"  warning: this key shows all\n{key}\n~/outcry$").text() == key


@pytest.mark.parametrize(
    "written", ["60\u202f318.2", "+60 318.20 USD", "60,318.2", "60318,2", "\u202a60318.2usd"]
)
def test_a_number_may_have_groups_and_its_own_unit(written):
    assert number(written, "price", "USD") == Decimal("60318.2")


@pytest.mark.parametrize("written", ["1,500", "1 50", "0 500", "1,50,0", "5 BTC", "5%", "USD"])
def test_no_number_is_guessed(written):
    with pytest.raises(AmountOffGrid):
        number(written, "price", "USD")


def test_percentages_durations_and_accounts_are_read_as_printed():
    assert [ppm_or_zero(text) for text in ("0.15%", "0.00%")] == [1_500, 0]
    assert [span(text) for text in ("5 s", "30 sec", "3 min", "2 hr")] == [5, 30, 180, 7_200]
    assert [days_in(text) for text in ("30", "30 days", "12 hours")] == [30, 30, 0.5]
    assert leading_span("2 days spam") == (172_800, "spam")
    assert leading_span("30 damn it") == (30, "damn it")
    assert [bare(text) for text in (account_name(0), account_name(16), "main")] == [
        "0",
        "16",
        "main",
    ]


def test_numbers_that_released_options_took_are_still_read():
    assert [days_in(text) for text in ("999999", "1_000", "1E3")] == [999_999, 1_000, 1_000]
    assert [span(text) for text in ("+60", "86_400", "3\u202f600")] == [60, 86_400, 3_600]
    assert lifetime_in("99999999999") == 99_999_999_999
    for written in ("-1", "nan", "inf", "1e400", "1,500"):
        with pytest.raises(BadParameter):
            days_in(written)


@pytest.fixture
def _in_berlin():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
        time.tzset()
        yield
    time.tzset()


@pytest.mark.usefixtures("_in_berlin")
def test_a_time_of_the_page_is_local_unless_that_has_two_meanings():
    time_ms = 1_767_607_200_000
    forms = "Jan 5, 2026 11:00:00", "5 Jan 2026 11:00:00", "05.01.2026 11:00:00"
    assert set(map(moment, (*forms, instant(time_ms), "2026-01-05 10:00 UTC"))) == {time_ms}
    for written in ("Oct 25, 2026 02:30:00", "05/01/2026 11:00:00", "11:00:00"):
        with pytest.raises(BadParameter):
            moment(written)
