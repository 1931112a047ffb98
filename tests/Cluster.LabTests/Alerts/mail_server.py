"""A mail server for the lab: STARTTLS on one port and implicit TLS on another, both with a login.

Each mail is parsed by Python's own library, and appended to a file as one line of JSON.
"""
import asyncio
import email
import email.policy
import json
import logging
import ssl
import sys
import warnings

from aiosmtpd.smtp import SMTP, AuthResult

address, starttls_port, tls_port, certificate, key, password, mailbox = sys.argv[1:]


class Handler:
    async def handle_RCPT(self, server, session, envelope, recipient, options):
        if recipient.startswith("unknown@"):
            return "550 no such user"
        envelope.rcpt_tos.append(recipient)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        if not session.authenticated:
            return "530 log in first"
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        headers = {name.lower(): str(value) for name, value in mail.items()}
        with open(mailbox, "a", encoding="ascii") as file:
            print(json.dumps({"to": envelope.rcpt_tos, "headers": headers, "body": mail.get_content()}), file=file)
        return "250 stored"


def authenticate(server, session, envelope, mechanism, login):
    return AuthResult(success=login.password == password.encode(), handled=False)


async def main():
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    loop = asyncio.get_running_loop()
    common = {"hostname": "mail.test", "authenticator": authenticate}
    await loop.create_server(lambda: SMTP(Handler(), tls_context=tls, require_starttls=True, **common), address, int(starttls_port))
    await loop.create_server(lambda: SMTP(Handler(), auth_require_tls=False, **common), address, int(tls_port), ssl=tls)
    print("listening", flush=True)
    await asyncio.Event().wait()


# The tests make handshakes and logins fail on purpose.
logging.disable()
warnings.simplefilter("ignore")
asyncio.run(main())
