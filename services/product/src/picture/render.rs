//! A stranger's file becomes ours. Only safe Rust reads it, and only its pixels are kept. Pure.

use super::SIZES;
use image::codecs::jpeg::JpegEncoder;
use image::imageops::FilterType;
use image::metadata::Orientation;
use image::{DynamicImage, ImageDecoder, ImageError, ImageFormat, ImageReader, Limits, Pixel, Rgba};
use std::io::Cursor;

pub const TYPES: [&str; 3] = ["image/jpeg", "image/png", "image/webp"];
/// A photograph of 12 megapixels, which the smallest worker can decode.
const MAX_PIXELS: u64 = 12_500_000;
const MAX_SIDE: u32 = 8192;
/// The edge cache keeps nothing larger.
const MAX_FILE_BYTES: usize = 1 << 20;
/// The first whose file is small enough.
const QUALITIES: [u8; 4] = [82, 60, 30, 10];

/// The content of each of [`super::files`], or why this is no picture for a shop.
pub fn render(upload: &[u8], content_type: &str) -> Result<Vec<Vec<u8>>, String> {
    let (mut picture, mut files) = (decode(upload, content_type)?, Vec::new());
    for size in SIZES {
        if picture.width().max(picture.height()) > size {
            picture = picture.resize(size, size, FilterType::CatmullRom);
        } else if !files.is_empty() {
            files.extend_from_within(files.len() - 2..);
            continue;
        }
        for encode in [jpeg, webp] {
            let mut tried = QUALITIES.into_iter().filter_map(|quality| encode(&picture, quality));
            files.push(
                tried
                    .find(|file| file.len() <= MAX_FILE_BYTES)
                    .ok_or("it cannot be compressed")?,
            );
        }
    }
    Ok(files)
}

/// Upright, in RGB, on white.
fn decode(upload: &[u8], content_type: &str) -> Result<DynamicImage, String> {
    let unreadable = |error: ImageError| format!("it is no readable {content_type}: {error}");
    let format = ImageFormat::from_mime_type(content_type).ok_or("its type is not known")?;
    let (mut reader, mut limits) = (ImageReader::with_format(Cursor::new(upload), format), Limits::default());
    limits.max_alloc = Some(32 << 20);
    reader.limits(limits);
    let mut decoder = reader.into_decoder().map_err(unreadable)?;
    let (width, height) = decoder.dimensions();
    let pixels = u64::from(width) * u64::from(height);
    if width.max(height) > MAX_SIDE || pixels.max(decoder.total_bytes() / 4) > MAX_PIXELS {
        return Err(format!(
            "it has {width} × {height} pixels: at most 12.5 million of 8 bits, and {MAX_SIDE} a side"
        ));
    }
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    let mut picture = DynamicImage::from_decoder(decoder).map_err(unreadable)?;
    if picture.color().has_alpha() {
        let mut pixels = picture.into_rgba8();
        for pixel in pixels.pixels_mut() {
            let over = std::mem::replace(pixel, Rgba([u8::MAX; 4]));
            pixel.blend(&over);
        }
        picture = pixels.into();
    }
    // The better filter works in floating point, which a large picture has no room for.
    if width.max(height) > SIZES[0] * 3 / 2 {
        picture = picture.thumbnail(SIZES[0], SIZES[0]);
    }
    picture.apply_orientation(orientation);
    Ok(picture.into_rgb8().into())
}

fn jpeg(picture: &DynamicImage, quality: u8) -> Option<Vec<u8>> {
    let mut file = Vec::new();
    JpegEncoder::new_with_quality(&mut file, quality)
        .encode_image(picture.as_rgb8()?)
        .ok()?;
    Some(file)
}

fn webp(picture: &DynamicImage, quality: u8) -> Option<Vec<u8>> {
    let encoder = webp::Encoder::from_rgb(picture.as_rgb8()?, picture.width(), picture.height());
    Some(encoder.encode_simple(false, quality.into()).ok()?.to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;
    use image::GenericImageView;

    fn photograph() -> Vec<u8> {
        jpeg(&DynamicImage::new_rgb8(440, 22), 80).unwrap()
    }

    #[test]
    fn a_photograph_is_turned_upright_and_loses_its_metadata() {
        // One entry of Exif, the orientation "turn right", and a text.
        let exif = b"Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0my home";
        let upload = [
            &[0xff, 0xd8, 0xff, 0xe1, 0, exif.len() as u8 + 2],
            &exif[..],
            &photograph()[2..],
        ]
        .concat();
        let files = render(&upload, "image/jpeg").unwrap();
        let sizes = files
            .iter()
            .map(|file| image::load_from_memory(file).unwrap().dimensions());
        assert_eq!(
            Vec::from_iter(sizes),
            [[(22, 440); 2], [(22, 440); 2], [(20, 400); 2], [(10, 200); 2]].concat()
        );
        for (file, (name, kind)) in files.iter().zip(crate::picture::files()) {
            assert_eq!(image::guess_format(file).unwrap().to_mime_type(), kind, "{name}");
            assert!(!String::from_utf8_lossy(file).contains("my home"), "{name}");
        }
    }

    #[test]
    fn what_is_transparent_becomes_white() {
        let mut upload = Cursor::new(Vec::new());
        DynamicImage::new_rgba8(2, 2)
            .write_to(&mut upload, ImageFormat::Png)
            .unwrap();
        assert_eq!(decode(upload.get_ref(), "image/png").unwrap().as_bytes(), [255; 12]);
    }

    #[test]
    fn bombs_and_other_files_are_refused() {
        let mut bomb = photograph();
        let frame = bomb.windows(2).position(|marker| marker == [0xff, 0xc0]).unwrap();
        bomb[frame + 5..frame + 9].copy_from_slice(&[0x10, 0, 0x10, 0]);
        assert!(render(&bomb, "image/jpeg").unwrap_err().contains("4096 × 4096"));
        assert!(render(&photograph(), "image/png").is_err());
        for kind in TYPES {
            assert!(render(b"<svg><script>alert(1)</script></svg>", kind).is_err(), "{kind}");
        }
    }
}
