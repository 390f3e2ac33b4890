"""Tables read as they were meant, or are refused with the line and the reason."""

import pytest

from outcry.primitives.text import tables
from outcry.primitives.text.tables import LineRefused, read_table


def read(text):
    return list(read_table(text, ["day", "price"], needed=["price"], numbers=["price"]))


def prices(*cells, parting=","):
    """What these cells say in a column beside a day."""
    lines = [f'{number}{parting}"{cell}"\n' for number, cell in enumerate(cells)]
    return [row["price"] for _, row in read(f"day{parting}price\n{''.join(lines)}")]


@pytest.mark.parametrize(
    "text",
    [
        "day,price\n1,2\n",
        "price,day\n2,1\n",
        "day;price\r\n1;2\r\n".replace("\r", ""),
        "day\tprice\n1\t2\n",
        "day|price\n1|2\n",
        "sep=;\nday;price\n1;2\n",
        "Day , PRICE\n 1 , 2 \n",
        "day,price,\n1,2,\n",
        "day,price\n1,2,,\n",
        "day,note,price\n1,x,2\n",
        "Prices of today\n\n,,\nday,price\n# comment\n\n,,\n1,2\n",
        'day,price\n"1","2"\n',
        "day,price\n1,2",
    ],
)
def test_a_table_is_the_same_however_it_was_saved(text):
    ((_, cells),) = read(text)
    assert cells == {"day": "1", "price": "2"}


@pytest.mark.parametrize(
    ("cells", "parting", "plain"),
    [
        (["1,234", "1,05"], ";", ["1.234", "1.05"]),
        (["1.234,5", "1.234", "7"], ";", ["1234.5", "1234", "7"]),
        (["1,234.50", "1,234"], ",", ["1234.50", "1234"]),
        (["1.234"], ",", ["1.234"]),
        (["1,234"], ";", ["1.234"]),
        (["0.123"], ";", ["0.123"]),
        (["1.234.567", "1,5"], "\t", ["1234567", "1.5"]),
        (["1\u202f234,50", "1 234", "1'234,5"], ";", ["1234.50", "1234", "1234.5"]),
        (["\uff11\uff0e\uff15"], ",", ["1.5"]),
        (["1 234,50", "7"], "\t", ["1234.50", "7"]),
        (["-1,5E-03", "dear", "", "1,2,3"], ";", ["-1.5E-03", "dear", "", "1,2,3"]),
    ],
)
def test_all_numbers_together_show_which_sign_is_which(cells, parting, plain):
    assert prices(*cells, parting=parting) == plain


@pytest.mark.parametrize(
    ("cells", "parting", "why"),
    [
        (["5", "1,234"], ",", "1,234 could have thousands or decimals: write 1234 or 1.2340"),
        (["5", "1.234"], ";", "1.234 could have thousands or decimals"),
        (["5", "1.234"], "\t", "1.234 could have thousands or decimals"),
        (["1.05", "1,05"], ";", "1,05 has another decimal sign than 1.05 above"),
    ],
)
def test_where_a_number_could_be_two_nothing_is_guessed(cells, parting, why):
    with pytest.raises(LineRefused) as caught:
        prices(*cells, parting=parting)
    assert str(caught.value).startswith(why)
    assert caught.value.line == 3


@pytest.mark.parametrize(
    ("text", "line", "why"),
    [
        ("", 0, "nothing follows"),
        ("day,price\n", 1, "nothing follows the head"),
        ("1,2\n3,4\n", 1, "the head is not: day,price"),
        ("day,price,Price\n1,2,3\n", 1, "the head names price twice"),
        ("daay,price\n1,2\n", 1, "the head has daay: write day, or leave it out"),
        ("day,price\n1,1,05\n", 2, "3 cells under a head of 2"),
        ("day,price\n1,2\n3", 3, "1 cells under a head of 2"),
    ],
)
def test_a_line_that_cannot_be_meant_is_named(text, line, why):
    with pytest.raises(LineRefused) as caught:
        read(text)
    assert (caught.value.line, str(caught.value)[: len(why)]) == (line, why)


def test_a_table_has_a_length(monkeypatch):
    monkeypatch.setattr(tables, "ROWS_MAX", 2)
    assert len(read("price\n1\n2\n")) == 2
    with pytest.raises(LineRefused, match="more than 2 lines"):
        read("price\n1\n2\n3\n")
