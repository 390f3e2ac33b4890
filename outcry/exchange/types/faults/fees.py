"""The errors of naming a referrer.

ActionFault
  NoReferrals          E260
  ReferralFixed        E261
  UnknownReferrer      E262
"""

from outcry.exchange.types.faults.orders import ActionFault


class NoReferrals(ActionFault, code="E260"):
    """This network pays nothing for referrals."""

    advice = "trade without a referrer"


class ReferralFixed(ActionFault, code="E261"):
    """Only a main account can name its referrer, once and before its first trade."""

    advice = "send it from the main account, unless that has traded or named one"


class UnknownReferrer(ActionFault, code="E262"):
    """The referrer's address has no account here, or is your own."""

    advice = "ask your referrer for their account's address"
