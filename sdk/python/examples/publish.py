import unibus

app = unibus.App("team.jobs")


@app.task(retry_for="1h", rate_limit="100/m")
async def translate(word: str) -> str:
    return word.upper()  # stands for a slow call to a model


@app.task(bind=True)
async def publish(job: unibus.IncomingJob, text: str) -> str:
    children = await translate.spawn_all(job, [{"word": word} for word in text.split()])
    draft = " ".join(await children.results())
    answer = await job.ask("approve", f"Publish {draft}?", choices=["Yes", "No"], timeout=3 * 86400)
    if not answer or answer.text != "Yes":
        return "declined"
    await job.step("post", lambda: print(draft, flush=True))  # stands for a post to your site
    return draft
