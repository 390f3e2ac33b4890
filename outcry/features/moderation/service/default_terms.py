"""The terms of a marketplace whose operators have resolved on none."""

from typing import Final

DEFAULT_TERMS: Final = """\
Terms of this marketplace

Seller and buyer deal with each other. The operators of the network are no party to a purchase, \
and do not check listings before they appear. You are responsible for the law, the taxes and the \
customs duties that apply to you.

Describe what you sell truthfully, and sell only what you have the right to sell.

You must not list:
- anything that is unlawful where you are, or where you ship it
- weapons, ammunition, explosives, poisons and other hazardous materials
- narcotics and prescription medicines
- stolen or counterfeit goods, and copies that infringe another's rights
- identity documents, personal data, payment cards and access to others' accounts
- malware, and services for fraud, money laundering or violence
- any sexual depiction of minors, and intimate pictures without consent
- people, human organs and sexual services
- protected animals and plants, and products made of them
- anything that incites hatred or violence

Listings, reviews and reports are public, and others can keep copies of them.

Anybody with an account can report a listing. Each operator can refuse to show or store it. \
Operators with a third of the voting power can take it off the network: then purchases that are \
not shipped are refunded, and the seller loses the bond."""
