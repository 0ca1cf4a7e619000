import unibus.sync

with unibus.sync.connect() as bus:
    print(bus.room("team.chat").request("ask", "What broke the build?", wait=True).text)
