# A copy from the guide of 0.5.0, which never changes.
import asyncio
import json
import openai
from openai.lib.streaming.chat import ChatCompletionStreamState
from durable import run_tool, serve
from shop import lookup, refund

client = openai.AsyncOpenAI()
TOOLS = {"lookup": lookup, "refund": refund}
SCHEMAS = [
    {"type": "function", "function": {"name": name, "parameters": {"type": "object", "properties": dict.fromkeys(keys, {"type": "integer"})}}}
    for name, keys in {"lookup": ["order"], "refund": ["order", "amount"]}.items()
]

async def agent(job, messages):
    async def think():
        prompt = [{"role": "system", "content": "You settle complaints."}, *messages]
        reply = ChatCompletionStreamState()
        async for chunk in await client.chat.completions.create(model="gpt-4.1", messages=prompt, tools=SCHEMAS, stream=True):
            for event in reply.handle_chunk(chunk):
                if event.type == "content.delta":
                    await job.emit(event.delta)
        return reply.get_final_completion().choices[0].message.model_dump(exclude_none=True)

    async def use(call):
        try:
            name, arguments = call["function"]["name"], json.loads(call["function"]["arguments"])
        except ValueError as error:
            return {"role": "tool", "tool_call_id": call["id"], "content": f"Error: {error}"}
        result = await run_tool(job, call["id"], name, arguments, lambda: TOOLS[name](**arguments))
        return {"role": "tool", "tool_call_id": call["id"], "content": result}

    for turn in range(200):
        messages.append(await job.step(f"model {turn}", think))
        if not messages[-1].get("tool_calls"):
            break
        messages += await asyncio.gather(*map(use, messages[-1]["tool_calls"]))
    return messages

asyncio.run(serve(agent))
