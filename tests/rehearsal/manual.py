"""Everything that the rehearsal takes from the manual, and everything that it replaces there."""

from dataclasses import dataclass

from tests.rehearsal.excerpts import Block, Command, fill_in

# ---- what is replaced -------------------------------------------------------------------------

# By the name of each value, a regular expression for what the manual writes in its place.
PLACEHOLDERS = {
    "name": "ann|eve",
    "ip": r"203\.0\.113\.7",
    "domain": r"node\.example\.org",
    "node_url": r"NODE_URL|https://NODE|http://127\.0\.0\.1:8011",
    "chain_url": r"(?<=--evm )URL|CHAIN_URL|https://ENDPOINT|http://127\.0\.0\.1:8545",
    "network_id": "ID",
    "passphrase": "choose-one",
    "private_key": "0x[0-9a-f]{64}",
    "operator": 'OPERATOR_ADDRESS|0xYOUR_WALLET|(?<=operator = ")0x[0-9a-fA-F]{40}',
    "temporary": "/tmp",
    "stablecoin": "USD",
    "config": r"(?<=--config )node\.toml",
    "state_keys": "(?<=--keys )DIR",
    "stake_token": "(?<=--stake-token )ADDRESS",
    "reserve": "(?<=--account )ADDRESS",
    "states": "0xSTATES",
    "factory": r"(?<=--factory )0x\.\.\.",
    "vault": "(?<=--vault )ADDRESS",
    "rollup": "812",
    "epoch_s": r"(?<=epoch_s = )\d+",
    "day_s": r"(?<=day_s = )\d+",
    "rollup_interval_s": r"(?<=rollup_interval_s = )\d+",
}


@dataclass(frozen=True)
class Durations:
    """The times that are shorter than in a real network. Both sizes have the same steps."""

    epoch_s: int
    day_s: int  # of the limits on changes of the validator set
    rollup_interval_s: int
    chain_block_s: float
    observation_s: int  # how long the network has to go on after each disturbance


FULL = Durations(epoch_s=30, day_s=45, rollup_interval_s=15, chain_block_s=1, observation_s=20)
SHORT = Durations(epoch_s=20, day_s=30, rollup_interval_s=5, chain_block_s=0.5, observation_s=3)


def filled(text: str, **values: object) -> str:
    """Return a text of the manual with these values in the place of their `PLACEHOLDERS`."""
    return fill_in(text, {PLACEHOLDERS[name]: str(value) for name, value in values.items()})


# ---- what is taken ----------------------------------------------------------------------------

_PAGE = "operations/node.md"
SYSTEM_PACKAGES = Command(_PAGE, "apt-get install …")
INSTALL = Block(_PAGE, "…python3 -m venv /opt/outcry…")
INSTALL_UNIT = Command(_PAGE, "install …outcry.service …")
CREATE_SERVICE_USER = Block(_PAGE, "…useradd …")
ENTER_SERVICE_FOLDER = Command(_PAGE, "cd /var/lib/outcry")
DEFINE_SERVICE_COMMAND = Command(_PAGE, "outcry() …")
INIT_SERVICE = Command(_PAGE, "outcry validator init --name …")
VALIDATOR_WORDS = Command(_PAGE, "outcry validator init")
GATEWAY_WORDS = Command(_PAGE, "outcry init --role gateway")
STATUS = Command(_PAGE, "outcry status")
SERVICE_DOCTOR = Command(_PAGE, "outcry doctor --config …")
NGINX_SITE = Block(_PAGE, "…proxy_pass …")
PROXY_SETTINGS = Block(_PAGE, "[api]…proxies = …")

_PAGE = "operations/own-network.md"
FOUNDER_VARIABLES = Command(_PAGE, "export OUTCRY_EVM=…")
IMPORT_PAYER = Command(_PAGE, "echo … | outcry wallet import …")
INIT_FOUNDER = Command(_PAGE, "outcry init --name …")
NEW_FOUNDER_WALLET = Command(_PAGE, "outcry wallet new …")
NETWORK_FILE = Block(_PAGE, "…[[founders]]…")
STAKING_DAY = Command(_PAGE, "day_s = …")
STABLECOIN_TABLES = Block(_PAGE, '[[tokens]]…"USDC"…')
ESTIMATE_DEPLOYMENT = Command(_PAGE, "outcry settlement deploy network.toml … --dry-run")
DEPLOY = Command(_PAGE, "outcry settlement deploy network.toml … --gas-money 0.5")
CHECK_GENESIS = Command(_PAGE, "outcry settlement check genesis.json")
FOUNDER_DOCTOR = Command(_PAGE, "outcry doctor --config …")
RUN_FOUNDER = Command(_PAGE, "outcry node run …")
CHOOSE_NODE = Command(_PAGE, "export OUTCRY_NODE=…")
NAME_NETWORK = Command(_PAGE, "export OUTCRY_NETWORK=ID")
DEPOSIT_FOUNDER_STAKE = Command(_PAGE, "outcry wallet deposit … XOM --wallet …")
FILL_RESERVE = Command(_PAGE, "outcry wallet deposit 1000000 XOM --account ADDRESS")
CHOOSE_WALLET = Command(_PAGE, "export OUTCRY_WALLET=…")
FOUNDER_STATUS = Command(_PAGE, "outcry validator status ann")

_PAGE = "operations/validating.md"
NEWCOMER_VARIABLES = Command(_PAGE, "export OUTCRY_NODE=…")
IMPORT_WALLET = Command(_PAGE, "outcry wallet import")
DEPOSIT_STAKE = Command(_PAGE, "outcry wallet deposit … XOM")
INIT_NEWCOMER = Command(_PAGE, "outcry validator init --name …")
RUN_NEWCOMER = Command(_PAGE, "outcry node run …")
NEWCOMER_DOCTOR = Command(_PAGE, "outcry doctor --config …")
REQUEST_JOIN = Command(_PAGE, "outcry validator request-join … --output join.json")
JOIN = Command(_PAGE, "outcry validator join --request join.json … --wait")
ADMIT = Command(_PAGE, "outcry vote validator …")

_PAGE = "operations/keys.md"
REQUEST_ROTATION = Command(_PAGE, "outcry validator request-rotation … --output rotation.json")
ROTATE = Command(_PAGE, "outcry validator rotate-keys --request rotation.json --wait")

_PAGE = "operations/alarms.md"
SHOW_ALARMS = Command(_PAGE, "outcry settlement alarms --config node.toml")
CONFIRM = Command(_PAGE, "outcry settlement confirm 812 --config node.toml")
DECLINE = Command(_PAGE, "outcry settlement decline 812 --config node.toml")
REQUEST_CONFIRMATION = Command(_PAGE, "outcry settlement alarms … --output request.json")
SIGN_CONFIRMATION = Command(_PAGE, "outcry settlement confirm 812 … --output alice.json")
SUBMIT_CONFIRMATIONS = Command(_PAGE, "outcry settlement submit alice.json bob.json …")

ORACLE_STATUS = Command("operations/oracle.md", "outcry oracle status")

_PAGE = "trading/first-trade.md"
TRADER_VARIABLES = Command(_PAGE, "export OUTCRY_NODE=https:…")
NEW_WALLET = Command(_PAGE, "outcry wallet new")
DEPOSIT_DOLLARS = Command(_PAGE, "outcry wallet deposit 1000 USD")
DEPOSIT_TOKENS = Command(_PAGE, "outcry wallet deposit 10 XOM")
SELL = Command(_PAGE, "outcry order place XOM-USD sell 5 …")
BUY = Command(_PAGE, "outcry order place XOM-USD buy 5 … --lifetime ioc")
WITHDRAW = Command(_PAGE, "outcry withdraw 100 USD --receive")

_PAGE = "trading/chat.md"
SAY = Command(_PAGE, "outcry chat say XOM-USD …")
CHAT_HISTORY = Command(_PAGE, "outcry chat history XOM-USD")

VOTE_POOL = Command("operations/governance.md", "outcry vote pool pool.keys --fee …")
DEPLOY_STATES = Command("operations/state-contracts.md", "outcry state deploy --evm …")

_PAGE = "operations/proven.md"
DEPLOY_QUORUM = Command(_PAGE, "outcry proven deploy 0xSTATES --bond 100000")
POST_BOND = Command(_PAGE, "outcry proven bond --config node.toml --terms proven.toml --post")
VOTE_PROVEN = Command(_PAGE, "outcry proven vote proven.toml")
WITHDRAW_BOND = Command(_PAGE, "outcry proven bond --config node.toml --withdraw-to 0xYOUR_WALLET")

_PAGE = "operations/tokens.md"
DEPLOY_FACTORY = Command(_PAGE, "outcry fund deploy-factory")
OPEN_FUND = Command(_PAGE, "outcry fund open XOM-USD --factory 0x...")

FILL_SUBACCOUNT = Command("trading/accounts.md", "outcry account transfer 100 USD --to 2")
ADD_LIQUIDITY = Command("trading/liquidity.md", "outcry liquidity add XOM-USD 0.9 1.1 …")
ADD_MARGIN = Command("trading/perpetuals.md", "outcry margin add 500 USD")
SELL_GOODS = Command("trading/marketplace.md", "outcry shop sell … --kind digital")

_PAGE = "trading/proven.md"
DEPOSIT_PROVEN = Command(_PAGE, "outcry proven deposit 100 USD")
SELL_PROVEN = Command(_PAGE, "outcry proven order XOM-USD sell …")
BUY_PROVEN = Command(_PAGE, "outcry proven order XOM-USD buy … --until final")

_PAGE = "trading/loans.md"
DEPOSIT_TO_LEND = Command(_PAGE, "outcry wallet deposit 20000 USD")
SHIELD_TO_LEND = Command(_PAGE, "outcry private shield 10001 USD")
LEND = Command(_PAGE, "outcry lend add 10000 USD")
DEPOSIT_COLLATERAL = Command(_PAGE, "outcry wallet deposit 3 ETH")
SHIELD_COLLATERAL = Command(_PAGE, "outcry private shield 2 ETH")
OPEN_LOAN = Command(_PAGE, "outcry loan open")
ADD_COLLATERAL = Command(_PAGE, "outcry loan add 1 ETH")
BORROW = Command(_PAGE, "outcry loan borrow 1000 USD")

_PAGE = "trading/funds.md"
SHIELD_TOKENS = Command(_PAGE, "outcry private shield 1000 XOM")
SHIELD_DOLLARS = Command(_PAGE, "outcry private shield 1000 USD")
BUY_SHARES = Command(_PAGE, "outcry fund buy 192 500 USD")

_PAGE = "trading/withdrawals.md"
SAVE_KIT = Command(_PAGE, "outcry exit-kit --watch")
EXIT = Command(_PAGE, "outcry exit")
EXIT_REPAYING = Command(_PAGE, "outcry exit --repay all")
EXIT_BY_KIT = Command(_PAGE, "outcry exit --kit outcry-exit")
CHARGE = Command(_PAGE, "outcry settlement charge")

EXIT_FOR_ALL = Command("trading/states.md", "outcry state exit --all")
