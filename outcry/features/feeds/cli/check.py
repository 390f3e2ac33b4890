"""`outcry feed check`: the answers of an operator's own sources."""

import re
from pathlib import Path
from typing import Annotated

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import ConfigOption

app = App()


@app.command("check", epilog="Example: outcry feed check feeds.toml --config node.toml")
def check(
    feed: Annotated[str, typer.Argument(help="A feed's number, or a file of proposed feeds.")],
    config: ConfigOption,
    options: QueryOptions,
) -> None:
    """Ask your validator's sources about a feed now.

    Nothing is reported. Before a feed's time, its value is usually missing. Exit code: 1 if a
    source has no address or gives no proper answer.
    """
    from outcry.features.feeds.cli.feed_file import read_feeds
    from outcry.features.feeds.cli.readings import print_readings, terms_of
    from outcry.features.feeds.lib.kinds import check_arguments

    if re.fullmatch("[0-9]{1,18}", feed):
        feeds = [terms_of(ask(options.node, lambda viewer: viewer.feeds.get(int(feed))))]
    else:
        feeds = read_feeds(Path(feed))
        for terms in feeds:
            check_arguments(terms)
    print_readings(feeds, config, as_json=options.as_json)
