package io.neurocache.neurod.demo;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import javax.imageio.ImageIO;

/** Draws the site's PNG, an interference pattern with the same pixels in every run. */
final class Picture {
    static final int WIDTH = 480;
    static final int HEIGHT = 240;

    private Picture() {}

    static byte[] png() throws IOException {
        BufferedImage image = new BufferedImage(WIDTH, HEIGHT, BufferedImage.TYPE_INT_RGB);
        for (int y = 0; y < HEIGHT; y++) {
            for (int x = 0; x < WIDTH; x++) {
                double wave = Math.sin(Math.hypot(x - 120, y - 120) / 14);
                double other = Math.sin(Math.hypot(x - 360, y - 90) / 11);
                image.setRGB(
                        x,
                        y,
                        level(40, wave) << 16 | level(90, other) << 8 | level(150, wave + other));
            }
        }
        ByteArrayOutputStream png = new ByteArrayOutputStream();
        ImageIO.write(image, "png", png);
        return png.toByteArray();
    }

    private static int level(int middle, double wave) {
        return Math.clamp(Math.round(middle + 50 * wave), 0, 255);
    }
}
