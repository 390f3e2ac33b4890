"""Binance's errors. Clients match their words as well as their codes, so both are Binance's."""

from enum import Enum

from outcry.client.faults import AmountOffGrid, LimitNeeded, NotSent, RefusedByNode
from outcry.client.terms.faults import TermsContradicted, TermsUnconfirmed
from outcry.client.transport.http import BUSY
from outcry.primitives.faults import Fault

SERVER_ERRORS = 500  # and higher HTTP statuses
_IF_NO_LIMIT = "send a limit order, or start the connector with --price-range MARKET=LOW..HIGH"


class Code(Enum):
    """An error's number, its usual words, and its HTTP status."""

    UNKNOWN = -1000, "An unknown error occurred while processing the request.", 500
    DISCONNECTED = -1001, "Internal error; unable to process your request. Please try again.", 503
    UNAUTHORIZED = -1002, "You are not authorized to execute this request.", 403
    TOO_MANY_REQUESTS = -1003, "Too many requests.", 429
    OUTCOME_UNKNOWN = (  # without the last sentence, Hummingbot would forget the order
        -1007,
        "Timeout waiting for response from backend server. Send status unknown; execution status "
        "unknown. Unknown error, please check your request or try again later.",
        503,
    )
    BAD_PRICE = -1013, "Filter failure: PRICE_FILTER"
    BAD_SIZE = -1013, "Filter failure: LOT_SIZE"
    TOO_SMALL = -1013, "Filter failure: MIN_NOTIONAL"
    TOO_MANY_ORDERS = -1013, "Filter failure: MAX_NUM_ORDERS"
    TOO_MANY_STOPS = -1013, "Filter failure: MAX_NUM_ALGO_ORDERS"
    UNSUPPORTED = -1020, "This operation is not supported."
    BAD_TIMESTAMP = -1021, "Timestamp for this request is outside of the recvWindow."
    BAD_SIGNATURE = -1022, "Signature for this request is not valid."
    ILLEGAL_CHARACTERS = -1100, "Illegal characters found in a parameter."
    DUPLICATE_PARAMETER = -1101, "Duplicate values for a parameter detected."
    MISSING_PARAMETER = -1102, "A mandatory parameter was not sent, was empty/null, or malformed."
    UNKNOWN_PARAMETER = -1103, "An unknown parameter was sent."
    NEEDLESS_PARAMETER = -1106, "A parameter was sent when not required."
    BAD_PRECISION = -1111, "Precision is over the maximum defined for this asset."
    BAD_INTERVAL = -1120, "Invalid interval."
    BAD_SYMBOL = -1121, "Invalid symbol."
    BAD_LISTEN_KEY = -1125, "This listenKey does not exist."
    PERIOD_TOO_LONG = -1127, "Lookup interval is too big."
    BAD_COMBINATION = -1128, "Combination of optional parameters invalid."
    BAD_PARAMETER = -1130, "Invalid data sent for a parameter."
    BAD_RECV_WINDOW = -1131, "recvWindow must be less than 60000."
    BAD_JSON = -1135, "Invalid JSON Request"
    ORDER_REJECTED = -2010, "New order rejected."
    NO_BALANCE = -2010, "Account has insufficient balance for requested action."
    DUPLICATE_ORDER = -2010, "Duplicate order sent."
    WOULD_TAKE = -2010, "Order would immediately match and take."
    WOULD_TRIGGER = -2010, "Stop price would trigger immediately."
    MARKET_CLOSED = -2010, "Market is closed."
    UNKNOWN_ORDER = -2011, "Unknown order sent."
    NO_SUCH_ORDER = -2013, "Order does not exist."
    BAD_API_KEY = -2015, "Invalid API-key, IP, or permissions for action.", 401
    REPLACE_PARTLY_FAILED = -2021, "Order cancel-replace partially failed.", 409
    REPLACE_FAILED = -2022, "Order cancel-replace failed."

    # Futures only
    NO_MARGIN = -2019, "Margin is insufficient."
    UNABLE_TO_FILL = -2020, "Unable to fill."
    ALGO_WOULD_TRIGGER = -2021, "Order would immediately trigger."
    REDUCES_NOTHING = -2022, "ReduceOnly Order is rejected."
    IN_LIQUIDATION = -2023, "User in liquidation mode now."
    ORDER_LIMIT = -2025, "Reach max open order limit."
    POSITION_LIMIT = -2027, "Exceeded the maximum allowable position at current leverage."
    BAD_TICK = -4014, "Price not increased by tick size."
    BAD_LEVERAGE = -4028, "Leverage is not valid."
    STOP_LIMIT = -4045, "Reach max stop order limit."
    BAD_POSITION_SIDE = -4061, "Order's position side does not match user's setting."
    DUPLICATE_CLIENT_ID = -4116, "ClientOrderId is duplicated."
    NEEDS_ALGO = (
        -4120,
        "Order type not supported for this endpoint. Please use the Algo Order API endpoints "
        "instead.",
    )
    FOK_REJECTED = (
        -5021,
        "Due to the order could not be filled immediately, the FOK order has been rejected.",
    )
    GTX_REJECTED = (
        -5022,
        "Due to the order could not be executed as maker, the Post Only order will be rejected.",
    )

    def __init__(self, number: int, words: str, status: int = 400) -> None:
        self.number = number
        self.words = words
        self.status = status


_SPOT = dict.fromkeys({*BUSY, "E429"}, Code.TOO_MANY_REQUESTS) | {
    "E105": Code.NO_BALANCE,
    "E108": Code.BAD_API_KEY,
    "E109": Code.BAD_API_KEY,
    "E201": Code.MARKET_CLOSED,
    "E203": Code.UNKNOWN_ORDER,
    "E204": Code.DUPLICATE_ORDER,
    "E205": Code.WOULD_TAKE,
    "E208": Code.TOO_MANY_ORDERS,
    "E214": Code.NO_BALANCE,
    "E237": Code.NO_BALANCE,
    "E245": Code.WOULD_TRIGGER,
    "E246": Code.TOO_MANY_STOPS,
}
_FUTURES = _SPOT | {
    "E204": Code.DUPLICATE_CLIENT_ID,
    "E205": Code.GTX_REJECTED,
    "E206": Code.FOK_REJECTED,
    "E208": Code.ORDER_LIMIT,
    "E209": Code.UNABLE_TO_FILL,
    "E213": Code.NO_MARGIN,
    "E216": Code.REDUCES_NOTHING,
    "E237": Code.NO_MARGIN,
    "E245": Code.ALGO_WOULD_TRIGGER,
    "E246": Code.STOP_LIMIT,
    "E248": Code.POSITION_LIMIT,
    "E249": Code.IN_LIQUIDATION,
}


class ApiError(Exception):
    """A refusal as a bot gets it. `words` replace the usual ones of the code."""

    def __init__(self, code: Code, words: str = "", **details: object) -> None:
        super().__init__(words or code.words)
        self.code = code
        self._details = details

    def body(self) -> dict[str, object]:
        return {"code": self.code.number, "msg": str(self), **self._details}


def translate(fault: Fault, *, is_futures: bool, usual: Code = Code.BAD_PARAMETER) -> ApiError:
    """Return Binance's error for a fault of a request that has changed nothing.

    A refusal for which Binance has no words gets the `usual` code, and keeps Outcry's words.
    """
    if code := (_FUTURES if is_futures else _SPOT).get(fault.code):
        return ApiError(code)
    if isinstance(fault, NotSent):
        return ApiError(Code.TOO_MANY_REQUESTS)
    if isinstance(fault, LimitNeeded):
        return ApiError(usual, f"{fault.code}: {fault.reason}; {_IF_NO_LIMIT}")
    if isinstance(fault, TermsUnconfirmed | TermsContradicted):
        return ApiError(usual, f"{fault.code}: {fault.sentence}; {fault.advice}")
    is_refusal = isinstance(fault, RefusedByNode) and fault.status < SERVER_ERRORS
    if is_refusal or isinstance(fault, AmountOffGrid):
        return ApiError(usual, f"{fault.code}: {fault}")
    return ApiError(Code.DISCONNECTED)
