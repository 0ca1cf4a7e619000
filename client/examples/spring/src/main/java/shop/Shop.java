package shop;

import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobQueue;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A service that takes orders over HTTP, and books each one in a job. */
@SpringBootApplication
@EnableScheduling
public class Shop {
    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    @Bean
    UnibusClient bus(ApplicationEventPublisher events) {
        return UnibusClient.builder()
                .waitForNode(Duration.ofMinutes(1))
                .drainOnClose(Duration.ofSeconds(20))
                .listener(new ClientListener() {
                    @Override
                    public void onEnded(ClientException reason) {
                        ClientListener.super.onEnded(reason);
                        AvailabilityChangeEvent.publish(events, reason, LivenessState.BROKEN);
                    }
                })
                .connect();
    }

    @Bean
    JobQueue jobs(UnibusClient bus) {
        return bus.room("team.jobs").jobs();
    }

    @Bean
    HealthIndicator busHealthIndicator(UnibusClient bus) {
        return () -> (bus.isConnected() ? Health.up() : Health.down()).build();
    }
}
