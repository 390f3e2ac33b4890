"""Builds the isolated network of the rehearsal: bridge, addresses, names, certificates and NATs."""

import json
import os
import socket
import subprocess
from ipaddress import ip_network
from pathlib import Path

from tests.rehearsal.checks import Failure, require
from tests.rehearsal.hosts import Host

# RFC 7526 has retired this range, so it is nobody's. Unlike the ranges for documentation it counts
# as global, so nodes dial it with their default settings.
PUBLIC = ip_network("192.88.99.0/24")
FIRST_HOST = 10
ROUTER_IP, HOME_IP = "192.168.1.1", "192.168.1.2"  # the same in every home
PROBE_PORT = 4001
PROBE_S = 0.3

_NAT_RULES = """
table ip router {
    chain translate { type nat hook postrouting priority 100; oifname eth0 masquerade random; }
    chain to_router { type filter hook input priority 0; policy drop; }
    chain through_router {
        type filter hook forward priority 0; policy drop;
        iifname lan accept
        ct state established,related accept
    }
}
"""
_NEW_CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"


def require_isolation(machine_namespace: int) -> None:
    """Require that this process has a new network namespace, without any link or route.

    Every later link has both of its ends here or in a host, whose namespace is new as well.
    """
    own = os.stat("/proc/self/ns/net").st_ino
    require(own != machine_namespace, "the rehearsal is in the machine's own network namespace")
    _require_unconnected("the bridge")


def _require_unconnected(name: str) -> None:
    # Some kernels put tunnel devices into each new namespace. These are down, and have no peer.
    links = [
        link["ifname"]
        for link in json.loads(_ip("-json link"))
        if link["ifname"] != "lo" and ("UP" in link["flags"] or "link_netnsid" in link)
    ]
    routes = [item for item in json.loads(_ip("-json route show table all")) if item["dev"] != "lo"]
    require(not links + routes, f"the namespace of {name} is not isolated: {links + routes}")


def _ip(arguments: str) -> str:
    return subprocess.check_output(["ip", *arguments.split()], text=True)


class Internet:
    """Creates hosts and connects them. The bridge is in the namespace of this process."""

    def __init__(self, folder: Path, installation: Path) -> None:
        self._folder = folder
        self._installation = installation
        self._addresses = iter(list(map(str, PUBLIC))[FIRST_HOST:-1])
        self.authority = folder / "authority.pem"
        _ip("link add name internet up type bridge")
        (folder / "names").write_text("127.0.0.1 localhost\n")
        self._openssl(
            "-subj /CN=rehearsal -addext keyUsage=keyCertSign "
            "-keyout authority.key -out authority.pem"
        )

    def public_host(self, name: str) -> Host:
        """Create a host that all others can reach. It has no default route."""
        host = self._new_host(name)
        _ip(
            f"link add name port{host.pid} up master internet "
            f"type veth peer name eth0 netns {host.pid}"
        )
        host.run("ip link set eth0 up")
        self.assign_address(host)
        return host

    def home_host(self, name: str) -> Host:
        """Create a host behind a NAT of its own, which drops all unsolicited packets."""
        router, host = self.public_host(f"{name}-router"), self._new_host(name)
        router.run(f"ip link add name lan up type veth peer name eth0 netns {host.pid}")
        router.run(f"ip address add {ROUTER_IP}/24 dev lan; echo 1 > /proc/sys/net/ipv4/ip_forward")
        router.path("nftables.conf").write_text(_NAT_RULES)
        router.run("nft -f ./nftables.conf")
        host.run(f"ip link set eth0 up; ip address add {HOME_IP}/24 dev eth0")
        host.run(f"ip route add default via {ROUTER_IP}")
        host.values["ip"] = router.values["ip"]
        return host

    def assign_address(self, host: Host) -> str:
        """Give a public host a new address. Connections of its old one fall silent."""
        host.values["ip"] = ip = next(self._addresses)
        host.run(f"ip -4 address flush dev eth0; ip address add {ip}/{PUBLIC.prefixlen} dev eth0")
        return ip

    def set_cable(self, host: Host, state: str) -> None:
        """Set a public host's port of the bridge "down" or "up". Nobody is notified."""
        _ip(f"link set port{host.pid} {state}")

    def register(self, host: Host, domain: str) -> None:
        """Let a name resolve to the host, and put its certificate where certbot would."""
        with (self._folder / "names").open("a") as names:
            names.write(f"{host.values['ip']} {domain}\n")
        live = host.path(f"/etc/letsencrypt/live/{domain}")
        live.mkdir(parents=True)
        self._openssl(
            f"-CA authority.pem -CAkey authority.key -subj /CN={domain} "
            f"-addext subjectAltName=DNS:{domain} -addext basicConstraints=CA:FALSE "
            "-keyout privkey.pem -out fullchain.pem"
        )
        for name in ("privkey.pem", "fullchain.pem"):
            (live / name).write_bytes((self._folder / name).read_bytes())
            (self._folder / name).unlink()

    def _new_host(self, name: str) -> Host:
        host = Host(name, self._folder, self._installation)
        with host.network():
            _require_unconnected(name)
        return host

    def _openssl(self, options: str) -> None:
        command = f"{_NEW_CERTIFICATE} {options}".split()
        subprocess.run(command, cwd=self._folder, capture_output=True, check=True)


def require_unreachable(home: Host, caller: Host) -> None:
    """Require that a connection to a node behind a NAT gets no answer at all."""
    try:
        with caller.network():
            socket.create_connection((home.values["ip"], PROBE_PORT), PROBE_S).close()
    except TimeoutError:
        return
    raise Failure(f"{caller.name} can connect to {home.name} through its NAT")


def start_nginx(host: Host, sites: str) -> None:
    """Start nginx with these sites. It listens when this function returns."""
    host.path("nginx.conf").write_text(
        f'pid /run/nginx.pid;\nerror_log "{host.log("nginx")}";\nevents {{}}\n'
        f"http {{\naccess_log /var/log/nginx/access.log;\n{sites}}}\n"
    )
    host.run('nginx -c "$HOME/nginx.conf"')
