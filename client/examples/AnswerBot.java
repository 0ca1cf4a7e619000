import io.unibus.client.UnibusClient;

public class AnswerBot {
    public static void main(String[] args) {
        try (UnibusClient bus = UnibusClient.connect()) { // with the profile of `unibus join`
            bus.room("team.chat").serve("ask", call -> call.reply("You asked: " + call.text()));
            bus.run(); // until Ctrl-C
        }
    }
}
