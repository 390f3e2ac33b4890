"""The API's response types, field by field: the one description for nodes and their clients.

    from outcry.answers.markets import BookView

One file for each subject that a reader looks for; `account_events` has what the stream tells an
account, `texts` how bytes, numbers and words are written. A node fills these structs and makes
/v1/openapi.json from them; `client` decodes them. The order of their fields is that of the JSON.

A field may be added, with a default, because nodes of earlier versions do not tell it. None is
ever removed or renamed, and none changes its type: programs of the last release read them. Five
structs cannot serve the SDK as they are; `client.views` says why.
"""
