"""The device service. It reports the groups in STORE/devices.json (`device_group` in ../plugins.py)."""

import asyncio

import store
from wire import entries


def stat_value(stat):
    """Converts a value, or a dict with "value" and optionally "of", "unit" and "description", to a StatValue message."""
    stat = stat if isinstance(stat, dict) else {"value": stat}
    field = {float: 1, int: 3, str: 5, bool: 6}[type(stat["value"])]
    out = {field: {1: stat["value"]}, 7: stat.get("unit"), 8: stat.get("description")}
    return {**out, field + 1: {1: stat["of"]}} if "of" in stat else out


def stat_object(stats):
    nested = {key: value for key, value in stats.items() if isinstance(value, dict) and "value" not in value}
    return {1: entries(nested, stat_object), 2: entries({key: stats[key] for key in stats if key not in nested}, stat_value)}


def detected(group, device):
    return {1: device, 2: device not in group["unhealthy"], 3: group["unhealthy"].get(device),
            4: {1: f"0000:{group['ids'].index(device):02x}:00.0"}}


class Device:
    SERVICE = "hashicorp.nomad.plugins.device.DevicePlugin"

    async def Fingerprint(self, _):
        store.note("Fingerprint")
        async for groups in store.versions("devices"):
            if ending := store.read("fingerprint-end"):
                if ending["error"]:
                    raise store.Refusal(ending["error"])
                return
            yield {1: [{1: group["vendor"], 2: group["type"], 3: group["name"],
                        4: [detected(group, device) for device in group["ids"]],
                        5: entries(group["attributes"], store.attribute)} for group in groups or []]}

    async def Reserve(self, request):
        ids = request.texts(1)
        store.note("Reserve", ids=ids)
        groups = [group for group in store.read("devices") or [] if set(ids) <= set(group["ids"])]
        if not groups:
            raise store.Refusal(f"unknown devices {ids}", "INVALID_ARGUMENT")
        group = groups[0]

        def each(rows):
            return [{number: value.replace("{id}", device) if isinstance(value, str) else value
                     for number, value in enumerate(row, 1)}
                    for row in rows for device in (ids if "{id}" in str(row) else [""])]
        return {1: {1: entries(group["env"], lambda value: value.replace("{ids}", ",".join(ids))),
                    2: each(group["mounts"]), 3: each(group["nodes"])}}

    async def Stats(self, request):
        store.note("Stats", interval=request.seconds(1))
        while True:
            yield {1: [{1: group["vendor"], 2: group["type"], 3: group["name"],
                        4: entries(group["stats"], lambda stats: {1: stat_value(next(iter(stats.values()))),
                                                                  2: stat_object(stats), 3: store.timestamp()})}
                       for group in store.read("devices") or []]}
            await asyncio.sleep(request.seconds(1) or 1)
