//! The Reed–Solomon code: a file's bytes become k data and m parity shards, and any k of them become the file again.

use std::collections::BTreeMap;

use crate::sim::Content;

/// A code with `data` data shards and `parity` parity shards.
#[derive(Clone, Copy, Debug)]
pub(super) struct Code {
    pub data: usize,
    pub parity: usize,
}

impl Code {
    /// The data shards, padded with zeros to one size, and then the parity shards.
    pub fn encode(self, bytes: &[u8]) -> Option<Vec<Vec<u8>>> {
        // The code works on symbols of two bytes.
        let size = bytes.len().div_ceil(self.data).max(1).next_multiple_of(2);
        let mut shards: Vec<Vec<u8>> = bytes.chunks(size).map(<[u8]>::to_vec).collect();
        shards.resize(self.data, Vec::new());
        for shard in &mut shards {
            shard.resize(size, 0);
        }
        let parity = reed_solomon_simd::encode(self.data, self.parity, &shards).ok()?;
        shards.extend(parity);
        Some(shards)
    }

    /// Decodes the first `size` bytes from these shards, keyed by index. Returns `None` if they are too few or differ
    /// in size.
    pub fn decode(self, shards: &BTreeMap<usize, &Content>, size: usize) -> Option<Vec<u8>> {
        let data = shards.range(..self.data).map(|(index, shard)| (*index, shard.bytes()));
        let parity = shards.range(self.data..).map(|(index, shard)| (index - self.data, shard.bytes()));
        let is_complete = data.clone().count() == self.data;
        let restored = if is_complete {
            BTreeMap::new()
        } else {
            reed_solomon_simd::decode(self.data, self.parity, data, parity).ok()?
        };
        let mut bytes = Vec::with_capacity(size);
        for index in 0..self.data {
            bytes.extend_from_slice(
                shards.get(&index).map(|shard| shard.bytes()).or_else(|| Some(restored.get(&index)?))?,
            );
        }
        bytes.truncate(size);
        Some(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_k_shards_decode_the_file_and_fewer_do_not() {
        for (data, parity, size) in [(4, 2, 1_001), (1, 2, 7), (3, 3, 0), (2, 1, 1), (6, 3, 640)] {
            let code = Code { data, parity };
            let bytes = (0..=u8::MAX).cycle().step_by(7).take(size).collect::<Vec<u8>>();
            let shards: Vec<Content> = code.encode(&bytes).unwrap().into_iter().map(Content::from).collect();
            for chosen in 0_u32..1 << (data + parity) {
                let left: BTreeMap<_, _> =
                    shards.iter().enumerate().filter(|(index, _)| chosen >> index & 1 == 1).collect();
                assert_eq!(
                    code.decode(&left, size),
                    (left.len() >= data).then(|| bytes.clone()),
                    "{data} + {parity}: {chosen:b}"
                );
            }
        }
    }
}
