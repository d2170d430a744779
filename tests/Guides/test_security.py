"""The procedures for roles, access keys and certificates."""

import socket
import ssl

import pytest
import shop
from botocore.exceptions import ClientError
from machines import start, until
from shop import ORDERS

pytestmark = pytest.mark.long

ALONE = {"InitialNodes": ["10.0.0.1:7000"]}
PASSWORDS = {"Authentication": {"Enabled": True}}
TLS_FILES = {"Certificate": "/etc/coterie/10.0.0.1.pem", "Key": "/etc/coterie/10.0.0.1.key", "Authorities": "/etc/coterie/authority.pem"}


def with_access_keys(site, key_file_step="coterie access-key key-file /etc/coterie/key-file"):
    one = site.machine("10.0.0.1", **ALONE, **PASSWORDS, **shop.with_dynamodb(KeyFile="/etc/coterie/key-file"))
    one.type(key_file_step)
    start(one)
    shop.create_root(one)
    one.type("CREATE ROLE app WITH PASSWORD = 'change me' AND LOGIN = true")
    return one


def key_of_app(machine, step="coterie access-key create app --user root > app.env"):
    machine.type(step, answer="a secret\n")
    values = dict(line.split("=", 1) for line in (machine.folder / "app.env").read_text().splitlines())
    return values["AWS_ACCESS_KEY_ID"], values["AWS_SECRET_ACCESS_KEY"]


def certificate_of(machine):
    context = ssl.create_default_context(cafile=machine.folder / "authority.pem")
    with context.wrap_socket(socket.create_connection((machine.address, 9042)), server_hostname=machine.address) as connection:
        return ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True)).split()


@pytest.mark.follows("security/roles.md")
def test_creating_roles_and_resetting_a_password(site, page):
    [one] = site.cluster(1, **PASSWORDS)
    page.says("There is no default password")
    assert not one.tries("coterie cql --user cassandra -e 'LIST ROLES'", answer="cassandra\n")

    shop.create_root(one, page.step("role create"))
    shop.create(one, "'dc1': 1")
    for part in ("CREATE ROLE", "GRANT", "ALTER ROLE"):
        one.type(page.step(part))
    page.says("`LIST ROLES` shows the limits")
    assert "requests_in_flight" in one.type("LIST ROLES")

    one.log_in("app", "change me")
    shop.insert(one, {100})
    assert shop.ids(one) == ORDERS | {100}
    assert "Unauthorized" in one.type("DROP TABLE shop.orders", status=1)
    page.says("the role itself may not")
    assert "Unauthorized" in one.type("ALTER ROLE app WITH OPTIONS = {}", status=1)

    one.type(page.step("role password"), answer="another secret\n")
    assert not one.tries("coterie cql --user root -e 'LIST ROLES'", answer="a secret\n")
    assert one.tries("coterie cql --user root -e 'LIST ROLES'", answer="another secret\n")


@pytest.mark.follows("security/admin.md")
def test_using_the_admin_address_with_a_role(site, page):
    [one] = site.cluster(1, **PASSWORDS)
    shop.create_root(one)
    one.type("CREATE ROLE ann WITH PASSWORD = 'for ann' AND LOGIN = true")

    assert "ready" in one.type(page.step("coterie status"), answer="for ann\n")
    assert '"shop"' in one.type(page.step("curl"), answer="for ann\n")

    # Anyone on the machine may read the state, so only a request that needs a role shows that the password is checked.
    page.says("because keys are data | superusers |")
    backup = f"coterie backup --to {site.localize('/mnt/backups/manual')} --user "
    assert not one.tries(backup + "ann", answer="for ann\n")
    assert not one.tries(backup + "root", answer="a guess\n")
    assert one.tries(backup + "root", answer="a secret\n")


@pytest.mark.follows("security/access-keys.md")
def test_creating_and_revoking_an_access_key(site, page):
    one = with_access_keys(site, page.step("key-file"))
    key, secret = key_of_app(one, page.step("create app"))
    app = shop.dynamodb(one, key, secret)
    assert app.list_tables()["TableNames"] == []

    page.says("The secret is shown only this once")
    listed = one.type(page.step("list"), answer="a secret\n")
    assert key in listed and secret not in listed

    page.says("Revoking applies to the next request")
    one.type(page.step("revoke").replace("CKQ3ZJ7M2XWD5RAT4HNB", key), answer="a secret\n")
    with pytest.raises(ClientError, match="UnrecognizedClientException"):
        app.list_tables()

    page.says("revoke all keys, restart the nodes with a new file, and create new keys")
    one.type("mv key-file key-file.lost && coterie access-key key-file /etc/coterie/key-file")
    one.restart()
    assert shop.dynamodb(one, *key_of_app(one)).list_tables()["TableNames"] == []


@pytest.mark.follows("security/dynamodb-permissions.md")
def test_letting_a_role_create_tables(site, page):
    one = with_access_keys(site)
    app = shop.dynamodb(one, *key_of_app(one))
    with pytest.raises(ClientError, match="AccessDeniedException"):
        shop.create_items(app, "carts")

    one.type(page.step("GRANT"))
    page.says("lets `app` create tables, on which it then has all permissions")
    shop.create_items(app, "carts")
    assert app.scan(TableName="carts", ConsistentRead=True)["Items"] == [shop.ITEM]
    app.delete_table(TableName="carts")


@pytest.mark.follows("commands.md")
def test_reaching_any_of_several_nodes(site, page):
    [two] = site.cluster(1, first=2, **PASSWORDS)
    shop.create_root(two)

    # The admin address has TLS only beyond loopback, so the authority is left out.
    page.says("Of several, the first that answers is used")
    assert "ready" in two.type(page.step("--contact").replace(" --authority authority.pem", ""), answer="a secret\n")


@pytest.mark.follows("security/tls.md")
def test_switching_a_running_cluster_to_tls(site, page):
    machines = one, two, three = site.cluster(3)
    shop.create(one)
    for part in ("cert authority", "cert node", "cert user"):
        one.type(page.step(part))
    one.type("coterie cert node 10.0.0.2 && coterie cert node 10.0.0.3")

    page.says("Restart every node with one step before you begin the next")
    written = set(ORDERS)
    for clients, peers in (("Optional", "Accepted"), ("Optional", "Offered"), ("Required", "Required")):
        page.says(f"`Peer:Tls={peers}`")
        for machine in machines:
            files = f"{one.folder}/{machine.address}"
            machine.configure(
                Cql={"Address": f"{machine.address}:9042", "Tls": clients},
                Peer={"Address": f"{machine.address}:7000", "Tls": peers},
                Tls={"Certificate": f"{files}.pem", "Key": f"{files}.key", "Authorities": f"{one.folder}/authority.pem"})
            machine.restart()
            machine.login = ["--authority", f"{one.folder}/authority.pem"]

            # Nodes at neighbouring steps must reach each other.
            shop.settle(machine, 3)
            written.add(len(written))
            shop.insert(machine, {max(written)}, level="ALL")

    assert shop.ids(two) == written
    page.says("it gets a CQL error that says so")
    three.login = []
    assert "requires TLS" in three.type("SELECT id FROM shop.orders", status=1)


@pytest.mark.follows("security/certificates.md")
def test_renewing_and_revoking_certificates(site, page):
    one = site.machine(
        "10.0.0.1", **ALONE, Cql={"Address": "10.0.0.1:9042", "Tls": "Required"},
        Tls={**TLS_FILES, "Revoked": "/etc/coterie/revoked.txt"})
    one.type("coterie cert authority && coterie cert node 10.0.0.1 --days 10 && touch revoked.txt")
    start(one)
    assert "expires" in one.type("coterie status")

    one.type(page.step("--out renewed"))
    for part in ("renewed.pem", "renewed.key"):
        # This machine has no group of that name.
        one.type(page.step(part).replace(" -g coterie", ""))

    page.says("None of this needs a restart")
    until("new connections get the new certificate", lambda: certificate_of(one) == (one.folder / "renewed.pem").read_text().split())
    until("the warning is gone", lambda: "expires" not in one.type("coterie status"))

    one.configure(Cql={"Address": "10.0.0.1:9042", "Tls": "Required", "ClientCertificates": True})
    one.restart()
    one.type("coterie cert user ann && coterie cert user bea --out 10.0.0.3")
    as_user = "coterie cql --authority authority.pem -e 'SHOW HOST' --certificate "
    retired = site.localize("10.0.0.3")
    assert one.tries(as_user + retired)

    one.type(page.step("cert revoke"))
    page.says("with no restart")
    until("the revoked certificate is refused", lambda: not one.tries(as_user + retired))
    assert one.tries(as_user + "ann")
