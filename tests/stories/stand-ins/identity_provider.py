"""oidc-provider-mock on loopback, with the habits of real providers. The only argument is the port.

`PUT /behaviour` replaces the current behaviour by a JSON object with any of these keys:

- `userinfo_only`: claims that are left out of the ID token, as Okta's org server and Authelia do with groups.
- `id_token`: claims that are added to the ID token or replace its own.
- `token_error`: the error response of the token endpoint.
- `userinfo`: the status and the body with which UserInfo answers.
- `unpublished_key`: whether tokens are signed with a key that the provider does not publish.

`POST /rotate-key` replaces the signing key.
"""

import os
import sys

import flask
import oidc_provider_mock
from joserfc import jwk, jwt
from oidc_provider_mock._app import OpenIDCode
from werkzeug.serving import make_server

os.environ["AUTHLIB_INSECURE_TRANSPORT"] = "1"
app = oidc_provider_mock.app()
behaviour = {}
issue_id_token = OpenIDCode.encode_id_token


def new_key():
    return jwk.RSAKey.generate_key(private=True)


def altered_id_token(self, token, request):
    key = flask.g.oidc_provider_mock_storage.jwk
    issued = jwt.decode(issue_id_token(self, token, request), key)
    withheld = behaviour.get("userinfo_only", [])
    claims = {name: value for name, value in issued.claims.items() if name not in withheld}
    claims |= behaviour.get("id_token", {})
    return jwt.encode(issued.header, claims, new_key() if behaviour.get("unpublished_key") else key)


OpenIDCode.encode_id_token = altered_id_token


@app.put("/behaviour")
def set_behaviour():
    behaviour.clear()
    behaviour.update(flask.request.json)
    return "", 204


@app.post("/rotate-key")
def rotate_key():
    flask.g.oidc_provider_mock_storage.jwk = new_key()
    return "", 204


@app.before_request
def answer_differently():
    if flask.request.path == "/oauth2/token" and "token_error" in behaviour:
        return behaviour["token_error"], 400
    if flask.request.path == "/userinfo" and "userinfo" in behaviour:
        status, body = behaviour["userinfo"]
        return body, status
    return None


make_server("127.0.0.1", int(sys.argv[1]), app, threaded=True).serve_forever()
